package io.lockstep.system.clients.api;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Lists the public API of an artifact, without its {@code internal} packages. Each line is a fact
 * that a user's program can depend on, so a compatible change only adds lines. The exceptions are
 * the lines with {@link #ABSTRACT} and {@link #CONSTANT}: a new one can break a program.
 */
final class JavaApi {
  /** Marks a method that each of a user's tasks or listeners must have. */
  static final String ABSTRACT = "needs the method ";

  /** Marks a constant that each switch over an enum must handle. */
  static final String CONSTANT = "has the constant ";

  /** Every class has these methods, whether it overrides them or not. */
  private static final Set<String> OBJECT_METHODS = Set.of("equals", "hashCode", "toString");

  private JavaApi() {}

  /** Lists the artifact that contains this class. */
  static SortedSet<String> ofArtifactWith(Class<?> member)
      throws IOException, URISyntaxException, ClassNotFoundException {
    Path artifact = Path.of(member.getProtectionDomain().getCodeSource().getLocation().toURI());
    SortedSet<String> lines = new TreeSet<>();
    for (String name : classNames(artifact)) {
      Class<?> type = Class.forName(name, false, member.getClassLoader());
      if (isVisible(type)) {
        facts(type).forEach(fact -> lines.add(type.getName() + ": " + fact));
      }
    }
    return lines;
  }

  private static List<String> classNames(Path artifact) throws IOException {
    try (FileSystem jar =
        Files.isDirectory(artifact) ? null : FileSystems.newFileSystem(artifact)) {
      Path root = jar == null ? artifact : jar.getPath("/");
      try (Stream<Path> files = Files.walk(root.resolve("io/lockstep"))) {
        return files
            .map(file -> root.relativize(file).toString().replace('/', '.'))
            .filter(name -> name.endsWith(".class") && !name.contains(".internal."))
            .map(name -> name.substring(0, name.lastIndexOf('.')))
            .toList();
      }
    }
  }

  private static boolean isVisible(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return isVisible(type.getModifiers())
        && !type.getName().contains(".internal.")
        && (outer == null || isVisible(outer));
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private static Stream<String> facts(Class<?> type) {
    Stream.Builder<String> facts = Stream.builder();
    int modifiers = type.getModifiers() & ~Modifier.FINAL;
    facts.add(words(Modifier.toString(modifiers), kind(type), variables(type.getTypeParameters())));
    if (!Modifier.isFinal(type.getModifiers()) && !type.isSealed()) {
      facts.add("is neither final nor sealed");
    }
    if (isImplementedByUsers(type)) {
      abstractMethods(type).forEach(method -> facts.add(ABSTRACT + method));
    }
    if (type.isEnum()) {
      Stream.of(type.getEnumConstants())
          .forEach(constant -> facts.add(CONSTANT + ((Enum<?>) constant).name()));
    }
    withSupertypes(type)
        .flatMap(JavaApi::visibleParents)
        .forEach(parent -> facts.add("is a " + parent));
    members(type).map(JavaApi::signature).forEach(facts);
    return facts.build();
  }

  /** The library implements all other interfaces, so they may gain abstract methods. */
  private static boolean isImplementedByUsers(Class<?> type) {
    return type.isAnnotationPresent(FunctionalInterface.class)
        || (type.isInterface() && type.getSimpleName().endsWith("Listener"));
  }

  private static String kind(Class<?> type) {
    if (type.isInterface()) {
      return "";
    }
    return type.isRecord() ? "record" : "class";
  }

  private static List<String> abstractMethods(Class<?> type) {
    return Arrays.stream(type.getMethods())
        .filter(method -> Modifier.isAbstract(method.getModifiers()))
        .map(JavaApi::signature)
        .sorted()
        .toList();
  }

  /** The type and its supertypes in Lockstep. Those of libraries change with their versions. */
  private static Stream<Class<?>> withSupertypes(Class<?> type) {
    Stream<Class<?>> parents =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    return Stream.concat(
        Stream.of(type),
        parents
            .filter(parent -> parent.getName().startsWith("io.lockstep."))
            .flatMap(JavaApi::withSupertypes));
  }

  private static Stream<String> visibleParents(Class<?> type) {
    return Stream.concat(
            Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
        .filter(parent -> !(parent instanceof Class<?> c) || (c != Object.class && isVisible(c)))
        .map(Type::getTypeName);
  }

  /** Includes inherited members, so that a member may move to a supertype. */
  private static Stream<Member> members(Class<?> type) {
    Stream<Member> inheritable =
        withSupertypes(type)
            .flatMap(owner ->
                Stream.<Member>concat(
                        Stream.of(owner.getDeclaredMethods()), Stream.of(owner.getDeclaredFields()))
                    .filter(member -> owner == type || isInherited(member)));
    return Stream.concat(Stream.of(type.getDeclaredConstructors()), inheritable)
        .filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic())
        .filter(member -> !OBJECT_METHODS.contains(member.getName()));
  }

  private static boolean isInherited(Member member) {
    return !(member instanceof Method
        && Modifier.isStatic(member.getModifiers())
        && member.getDeclaringClass().isInterface());
  }

  private static String signature(Member member) {
    int kept = Modifier.PUBLIC | Modifier.PROTECTED | Modifier.STATIC | Modifier.FINAL;
    String modifiers = Modifier.toString(member.getModifiers() & kept);
    return switch (member) {
      case Field field -> words(field.getName(), modifiers, field.getGenericType().getTypeName());
      case Method method ->
          words(
              method.getName() + parameters(method),
              modifiers,
              variables(method.getTypeParameters()),
              method.getGenericReturnType().getTypeName(),
              exceptions(method));
      case Constructor<?> constructor ->
          words("new" + parameters(constructor), modifiers, exceptions(constructor));
      default -> throw new IllegalArgumentException(member.toString());
    };
  }

  private static String parameters(Executable executable) {
    String types = names(executable.getGenericParameterTypes(), ", ");
    return "(" + (executable.isVarArgs() ? types.replaceFirst("\\[]$", "...") : types) + ")";
  }

  private static String exceptions(Executable executable) {
    Type[] types = executable.getGenericExceptionTypes();
    return types.length == 0 ? "" : "throws " + names(types, ", ");
  }

  private static String variables(TypeVariable<?>[] variables) {
    return Arrays.stream(variables)
        .map(variable -> "<" + variable + " extends " + names(variable.getBounds(), " & ") + ">")
        .collect(joining());
  }

  private static String names(Type[] types, String separator) {
    return Arrays.stream(types).map(Type::getTypeName).collect(joining(separator));
  }

  private static String words(String... words) {
    return Arrays.stream(words).filter(word -> !word.isEmpty()).collect(joining(" "));
  }
}
