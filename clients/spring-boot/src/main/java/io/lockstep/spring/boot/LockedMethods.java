package io.lockstep.spring.boot;

import io.lockstep.client.Schedule;
import java.lang.reflect.Method;
import java.time.Clock;
import java.time.ZoneId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.BeansException;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.util.ReflectionUtils.MethodFilter;
import org.springframework.util.StringValueResolver;

/**
 * Finds the methods with {@code @SchedulerLock}, to report their results and schedules. ShedLock
 * tells neither to a provider or a listener, so this class adds an interceptor to the proxies that
 * ShedLock has. It creates no proxy, and it never fails the start.
 */
final class LockedMethods
    implements SmartInstantiationAwareBeanPostProcessor, SmartInitializingSingleton {
  private static final Logger LOG = LoggerFactory.getLogger(LockedMethods.class);

  // An application can have ShedLock's core without these classes.
  private static final String ANNOTATION =
      "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";
  private static final String ADVISOR =
      "net.javacrumbs.shedlock.spring.aop.MethodProxyScheduledLockAdvisor";

  private record BeanMethod(String bean, Method method) {}

  private final ConfigurableListableBeanFactory beans;
  private final StringValueResolver resolver;
  private final boolean enabled;
  private final ResultInterceptor interceptor = new ResultInterceptor();

  /** The methods of each lock. Lazy beans add theirs while jobs run. */
  private final Map<String, Map<BeanMethod, Optional<CronJob>>> methods = new ConcurrentHashMap<>();

  /** The expressions that Spring has scheduled. They stay when the shutdown cancels the tasks. */
  private final Set<String> scheduled = ConcurrentHashMap.newKeySet();

  private volatile Collection<ScheduledTaskHolder> schedulers = List.of();

  /** Without a bean, Spring creates a scheduler after all singletons. */
  private volatile ZoneId zoneAtStart = ZoneId.systemDefault();

  /** Spring creates a post-processor before it can bind {@link LockstepProperties}. */
  LockedMethods(ConfigurableListableBeanFactory beans, Environment environment) {
    this.beans = beans;
    this.resolver = new EmbeddedValueResolver(beans);
    this.enabled =
        Boolean.TRUE.equals(
            Binder.get(environment).bind("lockstep.report-jobs", Boolean.class).orElse(true));
  }

  /** Returns the schedule of a job, unless the job can omit due times or run at other times. */
  Optional<Schedule> scheduleOf(LockConfiguration lock) {
    Collection<Optional<CronJob>> jobs = methods.getOrDefault(lock.getName(), Map.of()).values();
    return (jobs.size() == 1 ? jobs.iterator().next() : Optional.<CronJob>empty())
        .filter(job -> isScheduled(job.expression()))
        .filter(job -> lock.getLockAtLeastFor().compareTo(job.shortestGap()) < 0)
        .map(CronJob::schedule);
  }

  /**
   * Spring reads an expression without a zone by the clock of its scheduler. That clock has the
   * JVM's zone from the time at which the scheduler was created.
   */
  private ZoneId zoneOfScheduler(String qualifier) {
    try {
      // A test may replace the scheduler with a mock, which has no clock.
      Clock clock = scheduler(qualifier).getClock();
      return clock == null ? zoneAtStart : clock.getZone();
    } catch (BeansException noSuchBean) {
      return zoneAtStart;
    }
  }

  /** Chooses the scheduler as Spring does. */
  private TaskScheduler scheduler(String qualifier) {
    Optional<TaskScheduler> configured =
        schedulers.stream().flatMap(holder -> configuredScheduler(holder).stream()).findFirst();
    if (configured.isPresent()) {
      return configured.get();
    }
    if (!qualifier.isEmpty()) {
      return BeanFactoryAnnotationUtils.qualifiedBeanOfType(beans, TaskScheduler.class, qualifier);
    }
    TaskScheduler unique = beans.getBeanProvider(TaskScheduler.class).getIfUnique();
    return unique != null ? unique : beans.getBean("taskScheduler", TaskScheduler.class);
  }

  /**
   * The scheduler that a {@code SchedulingConfigurer} has set. Only a private field leads to it: a
   * configurer of our own would turn off the default scheduler of some versions of Spring Boot.
   */
  private static Optional<TaskScheduler> configuredScheduler(ScheduledTaskHolder holder) {
    DirectFieldAccessor fields = new DirectFieldAccessor(holder);
    if (holder instanceof ScheduledAnnotationBeanPostProcessor
        && fields.isReadableProperty("registrar")
        && fields.getPropertyValue("registrar") instanceof ScheduledTaskRegistrar registrar) {
      // The router, which Spring 6.0 lacks, only chooses among the beans.
      return Optional.ofNullable(registrar.getScheduler())
          .filter(scheduler -> !scheduler.getClass().getSimpleName().equals("TaskSchedulerRouter"));
    }
    return Optional.empty();
  }

  /** It is not if scheduling is off, or if a placeholder has a new random value each time. */
  private boolean isScheduled(String expression) {
    if (!scheduled.contains(expression)) {
      schedulers.stream()
          .flatMap(scheduler -> scheduler.getScheduledTasks().stream())
          .forEach(task -> {
            if (task.getTask() instanceof CronTask cron) {
              scheduled.add(cron.getExpression());
            }
          });
    }
    return scheduled.contains(expression);
  }

  @Override
  public void afterSingletonsInstantiated() {
    zoneAtStart = ZoneId.systemDefault();
    schedulers = beans.getBeansOfType(ScheduledTaskHolder.class, false, false).values();
  }

  /** A bean in a cycle of references gets its proxy here. */
  @Override
  public Object getEarlyBeanReference(Object bean, String name) {
    return postProcessAfterInitialization(bean, name);
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    try {
      if (enabled && bean instanceof Advised proxy && addInterceptor(proxy)) {
        MethodFilter filter = LockedMethods::isLocked;
        MethodIntrospector.selectMethods(AopProxyUtils.ultimateTargetClass(bean), filter)
            .forEach(method -> register(new BeanMethod(name, method)));
      }
    } catch (RuntimeException e) {
      LOG.warn(
          "The jobs of the bean '{}' take their locks, but may report no result or schedule.",
          name,
          e);
    }
    return bean;
  }

  /** Returns whether the proxy takes locks. */
  private boolean addInterceptor(Advised proxy) {
    Advisor[] advisors = proxy.getAdvisors();
    for (int i = 0; i < advisors.length; i++) {
      if (advisors[i] instanceof PointcutAdvisor locking
          && locking.getClass().getName().equals(ADVISOR)) {
        if (proxy.indexOf(interceptor) < 0) {
          proxy.addAdvisor(i + 1, new DefaultPointcutAdvisor(locking.getPointcut(), interceptor));
        }
        return true;
      }
    }
    return false;
  }

  private void register(BeanMethod locked) {
    String text = annotations(locked.method()).get(ANNOTATION).getString("name");
    // ShedLock evaluates an expression at each call, so its value can change.
    String lock = text.contains("#{") ? null : beans.resolveEmbeddedValue(text);
    if (lock != null) {
      methods
          .computeIfAbsent(lock, name -> new ConcurrentHashMap<>())
          .put(locked, cronOf(locked.method()));
    }
  }

  private Optional<CronJob> cronOf(Method method) {
    Set<Scheduled> all =
        AnnotatedElementUtils.getMergedRepeatableAnnotations(
            method, Scheduled.class, Schedules.class);
    return all.size() == 1
        ? CronJob.of(all.iterator().next(), resolver, this::zoneOfScheduler)
        : Optional.empty();
  }

  private static boolean isLocked(Method method) {
    return annotations(method).isPresent(ANNOTATION);
  }

  private static MergedAnnotations annotations(Method method) {
    return MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
  }
}
