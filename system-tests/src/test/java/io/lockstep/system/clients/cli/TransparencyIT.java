package io.lockstep.system.clients.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import io.lockstep.system.clients.cli.Job.Role;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares what a probe inherits under flock(1) and under each program. */
@ExtendWith(LockstepExtension.class)
@ParameterizedClass
@EnumSource(Runner.class)
class TransparencyIT {
  /** Unlike a shell, Perl changes no variable and no signal mask at its start. */
  private static final String PROBE =
      """
      $| = 1;
      sub lines { open(my $in, "<", $_[0]) or die "$_[0]: $!"; return <$in> }
      print map { "argument " . unpack("H*", $_) . "\\n" } @ARGV;
      for (sort split /\\0/, join "", lines("/proc/self/environ")) {
        print "variable ", s/\\n/ /gr, "\\n" unless /^LOCKSTEP_(HOLDING|LOCK_NAME|LOCK_TOKEN|RUN)=/;
      }
      for (0 .. 300) {
        my $file = readlink "/proc/self/fd/$_" or next;
        print "descriptor $_ ", $file =~ s/.*\\/|\\d+//gr, "\\n"
          unless $file =~ /(flock|probe.pl)$/;
      }
      print "input ", lines($_) for grep { m{^/dev/fd/} } @ARGV;
      print grep { /^(Umask|SigBlk|SigIgn|Uid|Gid|Cpus_allowed):/ } lines("/proc/self/status");
      print lines("/proc/self/limits"), "nice ", getpriority(0, 0), "\\n";
      print "terminal ", (map { -t $_ ? 1 : 0 } STDIN, STDOUT, STDERR), "\\n";
      print "controlling terminal ", open(TTY, "<", "/dev/tty") ? 1 : 0, "\\n";
      print "stdin ", scalar <STDIN>;
      exit unless $ENV{SIGNALS};
      $SIG{$_} = sub { print "signal $_[0];\\n" } for split " ", $ENV{SIGNALS};
      print "started\\n";
      select(undef, undef, undef, 0.02) until -e "finish";
      exit 7;
      """;

  private static final List<String> SIGNALS =
      List.of(
          "HUP", "INT", "QUIT", "ABRT", "USR1", "USR2", "ALRM", "TERM", "WINCH", "PWR", "RTMIN");

  /** The variables include those that bash and the launcher use for themselves. */
  private static final String UNUSUAL_CALLER =
      """
      umask 027; ulimit -S -n 500 -c 1
      greet() { echo hello; }; export -f greet
      exec 3> three 7< /dev/null 10>> ten <<< line
      exec nice -n 3 env -u PWD -u SHLVL -u LC_ALL --ignore-signal=PIPE,XFSZ --block-signal=URG \\
        OLDPWD=/nowhere home=1 java=2 flags=3 status=4 entry=5 IFS=: PS1=6 a.b=7 $'odd=\\xff\\n' \\
        JAVA_TOOL_OPTIONS=-XX:+UseG1GC _JAVA_OPTIONS=-Xwrong JDK_JAVA_OPTIONS=-Xwrong \\
        LANG=xx_XX.UTF-8 PERL_BADLANG=0 SIGNALS="$3" \\
        $1 perl "$2" '' 'a  *' $'\\xff\\n' -- -h @x <(echo substituted)
      """;

  @Parameter private Runner runner;
  @TempDir private Path folder;
  private String endpoint;
  private String probe;

  @BeforeEach
  void prepare(LockstepNode node) throws Exception {
    endpoint = node.endpoint();
    probe = Files.writeString(folder.resolve("probe.pl"), PROBE).toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "elect", "semaphore --limit=1", "once --period=p"})
  void commandInheritsTheSameAndGetsEachSignalOnce(String kind) throws Exception {
    // Without --no-fork, a signal would end flock and not reach the command.
    String expected = probeWithSignals("flock --no-fork flock");
    assertTrue(expected.contains("input substituted\n"), expected);
    assertTrue(expected.contains("descriptor 3 three\n"), expected);

    String found = probeWithSignals("lockstep " + kind + " same/probe --");
    if (kind.equals("elect") && runner == Runner.SHELL) { // Its guard finds daemons by this pipe.
      found = found.replaceFirst("descriptor [12]\\d pipe:\\[]\n", "");
    }
    assertEquals(expected, found);
  }

  private String probeWithSignals(String wrapper) throws Exception {
    String names = String.join(" ", SIGNALS);
    try (Job job =
        runner.shell(
            folder,
            endpoint,
            "exec setsid bash -c \"$1\" script \"${@:2}\"",
            UNUSUAL_CALLER,
            wrapper,
            probe,
            names)) {
      job.awaitOutput("started");
      for (String signal : SIGNALS) {
        job.signal(signal);
        job.awaitOutput("signal " + signal + ";");
      }
      Files.createFile(job.file("finish"));
      job.assertStatus(7);
      return job.output();
    }
  }

  @Test
  void onATerminalOnlyTheControllingTerminalDiffers() throws Exception {
    String expected = probeOnTerminal("flock flock");
    assertTrue(expected.contains("terminal 111\ncontrolling terminal 1\n"), expected);

    assertEquals(
        expected.replace("controlling terminal 1", "controlling terminal 0"),
        probeOnTerminal("lockstep lock same/terminal --"));
  }

  private String probeOnTerminal(String wrapper) throws Exception {
    String script =
        """
        lockstep lock --help > /dev/null # creates the class cache, with a notice on a terminal
        exec 3<> pipe; echo line >&3
        SHELL=/bin/sh script -qec "cd /; exec env -u OLDPWD $1 perl $2" /dev/null <&3 3<&-
        """;
    String command = wrapper.replace("flock flock", "flock " + folder.resolve("flock"));
    try (Job job = runner.shell(folder, endpoint, script, command, probe)) {
      return job.ok().replace("\r", "").replaceFirst("(?m)^line\n", "");
    }
  }

  @Test
  void programWithAnEqualsSignAndWithoutAnInterpreterLineRuns() throws Exception {
    String script = "echo 'echo ran' > a=b; chmod +x a=b; lockstep lock same/name -- ./a=b <&-";
    try (Job job = runner.shell(folder, endpoint, script)) {
      assertEquals("ran\n", job.ok());
    }
  }

  /** Bash loses the status of a child if a trap interrupts {@code wait} as the child exits. */
  @InGroup(Group.CLIENT_FAULTS)
  @Test
  void exitStatusSurvivesAFloodOfSignals() throws Exception {
    String script =
        """
        for round in 1 2 3; do
          lockstep lock same/flood -- sh -c 'echo > pipe; exit 7' &
          read -r _ < pipe
          while kill -WINCH $! 2> /dev/null; do for ((i = 0; i < 100; i++)); do :; done; done
          wait $!; echo $?
        done
        """;
    try (Job job = runner.shell(folder, endpoint, script)) {
      assertEquals("7\n7\n7\n", job.ok());
    }
  }

  /** Both signals are pending when the launcher continues, so the kernel delivers them together. */
  @Test
  void signalsThatArriveTogetherAllReachTheCommand() throws Exception {
    String script = "SIGNALS='USR1 USR2' exec lockstep lock same/pair --ttl 1h -- perl $1 <<< line";
    try (Job job = runner.shell(folder, endpoint, script, probe).awaitOutput("started")) {
      for (String signal : List.of("STOP", "USR1", "USR2", "CONT")) {
        job.signal(signal);
      }
      job.awaitOutput("signal USR1;").awaitOutput("signal USR2;");
    }
  }

  /** The signal of a terminal goes to the caller's process group. */
  @Test
  void ctrlCEndsTheLoopOfACallingScript() throws Exception {
    String loop =
        "for i in 1 2; do lockstep lock same/loop -- sh -c 'echo started; cat pipe'; done";
    try (Job job = runner.shell(folder, endpoint, "exec setsid bash -c \"$1\"", loop)) {
      job.awaitOutput("started");
      new ProcessBuilder("bash", "-c", "kill -INT -- -" + job.client().pid()).start().waitFor();
      job.assertStatus(130);
      assertEquals("started\n", job.output());
    }
  }

  /** With this setting, systemd signals only the main process, as the first test does. */
  @Test
  void documentedUnitSignalsOnlyTheLauncher() throws Exception {
    String page = Files.readString(Job.HOME.resolve("docs/how-to/run-a-cron-job-once.md"));
    assertTrue(
        page.matches("(?s).*\nExecStart=\\S*lockstep(-run)? elect [^`]*\nKillMode=mixed\n.*"));
  }

  @Test
  void signalsToTheOtherProcessesNeitherReachTheCommandNorEndTheGrant() throws Exception {
    String script = "SIGNALS='TERM USR1 WINCH' exec lockstep lock same/all -- perl $1 <<< line";
    try (Job job = runner.shell(folder, endpoint, script, probe).awaitOutput("started")) {
      for (String signal : List.of("TERM", "USR1")) {
        for (Role role : runner.roles()) {
          if (role != Role.LAUNCHER) {
            job.signal(role, signal);
          }
        }
      }
      job.signal("WINCH");
      job.awaitOutput("signal WINCH;");
      Files.createFile(job.file("finish"));
      job.assertStatus(7);
      assertFalse(job.output().matches("(?s).*signal (TERM|USR1).*"), job.output());
    }
  }
}
