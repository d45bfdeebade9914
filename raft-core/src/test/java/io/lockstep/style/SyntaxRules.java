package io.lockstep.style;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CaseTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.DefaultCaseLabelTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.PatternCaseLabelTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.SwitchTree;
import com.sun.source.tree.SynchronizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import io.lockstep.style.SourceStyle.Kind;
import io.lockstep.style.SourceStyle.Violation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** The rules that need a syntax tree. The compiler only parses: nothing is resolved. */
final class SyntaxRules {
  private static final int METHOD_LINES_MAX = 60;
  private static final int TEST_METHOD_LINES_MAX = 100;
  private static final int BARE_LITERALS_MAX = 5;
  private static final Pattern VAGUE_NAME = Pattern.compile(".*(Impl|Manager|Helper|Utils?)");
  private static final Pattern SLEEPER =
      Pattern.compile("(.*\\.)?(Thread|TimeUnit|[A-Z]*SECONDS|MINUTES)");
  private static final Set<String> HASH_ORDERED_TYPES =
      Set.of("HashMap", "HashSet", "IdentityHashMap", "WeakHashMap", "ConcurrentHashMap");
  private static final Pattern HASH_ORDERED_CALL =
      Pattern.compile(
          "Map\\.(of|ofEntries|copyOf)|Set\\.(of|copyOf)"
              + "|Collectors\\.(toSet|toMap|groupingBy|partitioningBy|toUnmodifiable(Set|Map))");
  private static final Set<String> HASH_ORDERED_METHODS =
      Set.of(
          "of",
          "ofEntries",
          "copyOf",
          "toSet",
          "toMap",
          "groupingBy",
          "partitioningBy",
          "toUnmodifiableSet",
          "toUnmodifiableMap");
  private static final Set<String> PARALLEL_METHODS = Set.of("parallelStream", "parallel");

  private static final JavaCompiler COMPILER =
      Objects.requireNonNull(ToolProvider.getSystemJavaCompiler());

  /** Shared by all tasks, because each new file manager would open the JDK's modules again. */
  private static final JavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

  private final Source source;
  private final List<String> lines;
  private final List<Violation> violations = new ArrayList<>();

  /** One Java file. */
  record Source(String file, String text, Kind kind) {}

  private SyntaxRules(Source source) {
    this.source = source;
    this.lines = source.text().lines().toList();
  }

  /**
   * Parses all {@code sources} in one task, because a task per file would dominate the run time.
   */
  static List<Violation> violations(List<Source> sources) {
    if (sources.isEmpty()) {
      return List.of();
    }
    List<SourceText> texts = sources.stream().map(SourceText::new).toList();
    Map<URI, SyntaxRules> rules = new LinkedHashMap<>();
    texts.forEach(text -> rules.put(text.toUri(), new SyntaxRules(text.source)));
    JavacTask task =
        (JavacTask)
            COMPILER.getTask(
                null,
                FILES,
                problem ->
                    rules
                        .get(problem.getSource().toUri())
                        .report(problem.getLineNumber(), problem.getMessage(null)),
                List.of("-proc:none"),
                null,
                texts);
    SourcePositions positions = Trees.instance(task).getSourcePositions();
    try {
      for (CompilationUnitTree unit : task.parse()) {
        SyntaxRules one = rules.get(unit.getSourceFile().toUri());
        Scanner scanner = one.new Scanner(unit, positions);
        unit.accept(scanner, null);
        if (one.source.kind() != Kind.TEST) {
          CommandRules.check(unit, (tree, rule) -> one.report(scanner.lineOf(tree), rule));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return rules.values().stream().flatMap(one -> one.violations.stream()).toList();
  }

  private void report(long line, String rule) {
    violations.add(new Violation(source.file(), line, rule));
  }

  private final class Scanner extends TreeScanner<@Nullable Void, @Nullable Void> {
    private final CompilationUnitTree unit;
    private final SourcePositions positions;

    Scanner(CompilationUnitTree unit, SourcePositions positions) {
      this.unit = unit;
      this.positions = positions;
    }

    @Override
    public @Nullable Void visitClass(ClassTree tree, @Nullable Void unused) {
      if (VAGUE_NAME.matcher(tree.getSimpleName()).matches()) {
        report(lineOf(tree), "a type's name says what it is: " + tree.getSimpleName());
      }
      return super.visitClass(tree, null);
    }

    @Override
    public @Nullable Void visitMethod(MethodTree tree, @Nullable Void unused) {
      int max = source.kind() == Kind.TEST ? TEST_METHOD_LINES_MAX : METHOD_LINES_MAX;
      long end = positions.getEndPosition(unit, tree);
      // A record's canonical constructor is in the tree even when it is not in the text.
      long length = end < 0 ? 0 : unit.getLineMap().getLineNumber(end) - lineOf(tree) + 1;
      if (length > max) {
        report(lineOf(tree), "a method has at most " + max + " lines, this one " + length);
      }
      return super.visitMethod(tree, null);
    }

    @Override
    public @Nullable Void visitNewClass(NewClassTree tree, @Nullable Void unused) {
      if (tree.getArguments().stream().filter(this::isBareLiteral).count() > BARE_LITERALS_MAX) {
        report(lineOf(tree), "a row of bare literals: use /* name= */ comments, or RecordCopy");
      }
      return super.visitNewClass(tree, null);
    }

    private boolean isBareLiteral(Tree argument) {
      if (!isNumberOrBoolean(argument)) {
        return false;
      }
      int start = (int) positions.getStartPosition(unit, argument);
      return !source.text().substring(0, start).stripTrailing().endsWith("= */");
    }

    private static boolean isNumberOrBoolean(Tree tree) {
      return switch (tree) {
        case LiteralTree literal ->
            literal.getValue() instanceof Number || literal.getValue() instanceof Boolean;
        case BinaryTree both ->
            isNumberOrBoolean(both.getLeftOperand()) && isNumberOrBoolean(both.getRightOperand());
        default -> false;
      };
    }

    @Override
    public @Nullable Void visitModifiers(ModifiersTree tree, @Nullable Void unused) {
      if (tree.getFlags().contains(Modifier.SYNCHRONIZED)) {
        report(lineOf(tree), "one owner a state, no locks: synchronized method");
      }
      return super.visitModifiers(tree, null);
    }

    @Override
    public @Nullable Void visitSynchronized(SynchronizedTree tree, @Nullable Void unused) {
      report(lineOf(tree), "one owner a state, no locks: synchronized block");
      return super.visitSynchronized(tree, null);
    }

    @Override
    public @Nullable Void visitAnnotation(AnnotationTree tree, @Nullable Void unused) {
      String name = lastPart(tree.getAnnotationType().toString());
      if (name.startsWith("Disabled")) {
        report(lineOf(tree), "no disabled tests");
      }
      if (name.equals("SuppressWarnings") && !hasReason(lineOf(tree))) {
        report(lineOf(tree), "a suppression has its reason in a // comment beside or above it");
      }
      return super.visitAnnotation(tree, null);
    }

    @Override
    public @Nullable Void visitIdentifier(IdentifierTree tree, @Nullable Void unused) {
      checkType(tree, tree.getName().toString());
      return super.visitIdentifier(tree, null);
    }

    @Override
    public @Nullable Void visitMemberSelect(MemberSelectTree tree, @Nullable Void unused) {
      String name = tree.getIdentifier().toString();
      checkType(tree, name);
      if (source.kind() == Kind.TEST
          && name.equals("sleep")
          && SLEEPER.matcher(tree.getExpression().toString()).matches()) {
        report(lineOf(tree), "a test waits for a condition with a bound, it does not sleep");
      }
      if (source.kind() == Kind.DETERMINISTIC && HASH_ORDERED_METHODS.contains(name)) {
        String call = lastPart(tree.getExpression().toString()) + "." + name;
        if (HASH_ORDERED_CALL.matcher(call).matches()) {
          report(lineOf(tree), "iteration order is undefined: " + call);
        }
      }
      if (source.kind() == Kind.DETERMINISTIC && PARALLEL_METHODS.contains(name)) {
        report(lineOf(tree), "no parallel streams");
      }
      return super.visitMemberSelect(tree, null);
    }

    @Override
    public @Nullable Void visitSwitch(SwitchTree tree, @Nullable Void unused) {
      checkCases(tree.getCases());
      return super.visitSwitch(tree, null);
    }

    @Override
    public @Nullable Void visitSwitchExpression(SwitchExpressionTree tree, @Nullable Void unused) {
      checkCases(tree.getCases());
      return super.visitSwitchExpression(tree, null);
    }

    private void checkCases(List<? extends CaseTree> cases) {
      boolean patterns = false;
      @Nullable Tree defaultLabel = null;
      for (CaseTree oneCase : cases) {
        for (Tree label : oneCase.getLabels()) {
          patterns |= label instanceof PatternCaseLabelTree;
          if (label instanceof DefaultCaseLabelTree) {
            defaultLabel = oneCase;
          }
        }
      }
      if (source.kind() != Kind.TEST && patterns && defaultLabel != null) {
        report(lineOf(defaultLabel), "a switch over variants has no default");
      }
    }

    private void checkType(Tree tree, String simpleName) {
      if (source.kind() == Kind.DETERMINISTIC && HASH_ORDERED_TYPES.contains(simpleName)) {
        report(lineOf(tree), "iteration order is undefined: " + simpleName);
      }
    }

    private boolean hasReason(long line) {
      int index = (int) line - 1;
      return lines.get(index).contains("//") || (index > 0 && lines.get(index - 1).contains("//"));
    }

    private long lineOf(Tree tree) {
      return unit.getLineMap().getLineNumber(positions.getStartPosition(unit, tree));
    }

    private static String lastPart(String qualified) {
      return qualified.substring(qualified.lastIndexOf('.') + 1);
    }
  }

  private static final class SourceText extends SimpleJavaFileObject {
    private final Source source;

    SourceText(Source source) {
      super(
          URI.create("string:///" + source.file().replace('\\', '/').replace(' ', '_')),
          JavaFileObject.Kind.SOURCE);
      this.source = source;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return source.text();
    }
  }
}
