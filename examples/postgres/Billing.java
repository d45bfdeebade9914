package io.lockstep.example;

import io.lockstep.client.Lockstep;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Objects;
import javax.sql.DataSource;

/**
 * Bills each day exactly once in PostgreSQL, on any number of replicas. billing.sql has the tables.
 */
public final class Billing {
  private static final Duration WAIT = Duration.ofMinutes(5);

  private final Lockstep lockstep;
  private final DataSource database;
  private final Duration ttl;

  public Billing(Lockstep lockstep, DataSource database, Duration ttl) {
    this.lockstep = lockstep;
    this.database = database;
    this.ttl = ttl;
  }

  /** Bills all missing days up to this one, in order. After an exception, the next call goes on. */
  public void catchUp(LocalDate last) throws SQLException, InterruptedException {
    // The last billed day comes first, because its replica may have died just after the commit.
    for (LocalDate day = lastBilled(last); !day.isAfter(last); day = day.plusDays(1)) {
      lockstep
          .once("billing", day.toString())
          .ttl(ttl)
          .run(WAIT, claim -> bill(LocalDate.parse(claim.period()), claim.token()));
    }
  }

  private LocalDate lastBilled(LocalDate ifNone) throws SQLException {
    try (Connection connection = database.getConnection()) {
      limitSilence(connection);
      try (PreparedStatement query = connection.prepareStatement("SELECT max(day) FROM billed");
          ResultSet row = query.executeQuery()) {
        row.next();
        return Objects.requireNonNullElse(row.getObject(1, LocalDate.class), ifNone);
      }
    }
  }

  /** After a failure, the closing of the connection rolls the transaction back. */
  private void bill(LocalDate day, long token) {
    try (Connection connection = database.getConnection()) {
      limitSilence(connection);
      connection.setAutoCommit(false);
      // A paused replica would keep its row locks, and so block the one that takes over.
      update(connection, "SET LOCAL idle_in_transaction_session_timeout = " + ttl.toMillis());
      update(connection, "SET LOCAL statement_timeout = " + 4 * ttl.toMillis());
      if (update(
              connection,
              "UPDATE job_fence SET token = ? WHERE job = 'billing' AND token <= ?",
              token,
              token)
          == 0) {
        throw new SQLException("a later run has begun");
      }
      if (update(connection, "INSERT INTO billed VALUES (?) ON CONFLICT DO NOTHING", day) == 1) {
        update(connection, "INSERT INTO invoices SELECT id, ? FROM customers", day);
      }
      connection.commit();
    } catch (SQLException e) {
      throw new IllegalStateException("The billing of " + day + " has failed. Run it again.", e);
    }
  }

  /** Only the server enforces statement_timeout, so a silent link needs a limit on this side. */
  private void limitSilence(Connection connection) throws SQLException {
    connection.setNetworkTimeout(Runnable::run, Math.toIntExact(5 * ttl.toMillis()));
  }

  private static int update(Connection connection, String sql, Object... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      return statement.executeUpdate();
    }
  }
}
