package io.lockstep.spring.boot;

import io.lockstep.client.WorkResult;
import io.lockstep.shedlock.JobLocks;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** Sets the result of a job. It runs directly inside the interceptor that takes the job's lock. */
final class ResultInterceptor implements MethodInterceptor {
  @Override
  public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
    Consumer<WorkResult> reporter = JobLocks.resultReporter();
    try {
      Object value = invocation.proceed();
      // A value, such as a future or a publisher, can stand for work that has not ended.
      if (value == null) {
        reporter.accept(WorkResult.SUCCESS);
      }
      return value;
    } catch (Throwable e) {
      // The message can have secrets, and all readers of the lock see the result.
      reporter.accept(WorkResult.failure(e.getClass().getSimpleName()));
      throw e;
    }
  }
}
