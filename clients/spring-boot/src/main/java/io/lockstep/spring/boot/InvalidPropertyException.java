package io.lockstep.spring.boot;

import java.util.function.Supplier;

/**
 * A property is missing, or has a wrong value. Spring Boot's own exception for this would print the
 * value, which may be a secret.
 */
final class InvalidPropertyException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private InvalidPropertyException(String property, IllegalArgumentException cause) {
    super("The property " + property + " is not valid. " + cause.getMessage(), cause);
  }

  private InvalidPropertyException(String message) {
    super(message);
  }

  static InvalidPropertyException missing(String property, String advice) {
    return new InvalidPropertyException("The property " + property + " is missing. " + advice);
  }

  /** Runs an action that uses the property, and names the property if the action refuses it. */
  static <T> T naming(String property, Supplier<T> action) {
    try {
      return action.get();
    } catch (IllegalArgumentException e) {
      throw new InvalidPropertyException(property, e);
    }
  }
}
