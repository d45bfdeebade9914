package io.lockstep.style;

import com.sun.source.tree.BindingPatternTree;
import com.sun.source.tree.CaseTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.DeconstructionPatternTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.InstanceOfTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.PatternCaseLabelTree;
import com.sun.source.tree.PatternTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.SwitchTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the code in one file that would give a new command of the state machine an answer that
 * nobody has chosen. A file may recognize one command with {@code instanceof}. Each other decision
 * is a switch that names all commands. Types are found by their names and the file's imports.
 */
final class CommandRules extends TreeScanner<@Nullable Void, @Nullable Void> {
  private static final String PACKAGE = "io.lockstep.kv.command";
  private static final String COMMAND = PACKAGE + ".Command";
  private static final String ADVICE =
      ": add a column to CommandTraits, or use a switch that names every command";

  /** The name of a sealed interface inside {@code Command}. */
  private static final Pattern FAMILY = Pattern.compile("Of[A-Z]\\w*");

  private final BiConsumer<Tree, String> report;

  /** The simple names that stand for members of {@code Command} in this file. */
  private final Set<String> members = new HashSet<>();

  private boolean knowsCommand;
  private int typeTests;

  private CommandRules(BiConsumer<Tree, String> report) {
    this.report = report;
  }

  static void check(CompilationUnitTree unit, BiConsumer<Tree, String> report) {
    CommandRules rules = new CommandRules(report);
    rules.knowsCommand = String.valueOf(unit.getPackageName()).equals(PACKAGE);
    unit.accept(rules, null);
  }

  @Override
  public @Nullable Void visitImport(ImportTree tree, @Nullable Void unused) {
    String name = tree.getQualifiedIdentifier().toString();
    if (name.equals(COMMAND + ".*") || name.equals(PACKAGE + ".*")) {
      report.accept(tree, "a wildcard hides the commands from the style rules: import each name");
    } else if (name.startsWith(COMMAND + ".")) {
      members.add(name.substring(COMMAND.length() + 1));
    }
    knowsCommand |= name.equals(COMMAND);
    return null;
  }

  @Override
  public @Nullable Void visitClass(ClassTree tree, @Nullable Void unused) {
    if (isCommand(tree.getSimpleName().toString())) {
      for (Tree member : tree.getMembers()) {
        if (member instanceof ClassTree type) {
          members.add(type.getSimpleName().toString());
          if (type.getKind() == Tree.Kind.INTERFACE && !isFamily(type.getSimpleName().toString())) {
            report.accept(type, "the name of a family of commands begins with Of");
          }
        }
      }
    }
    return super.visitClass(tree, null);
  }

  @Override
  public @Nullable Void visitInstanceOf(InstanceOfTree tree, @Nullable Void unused) {
    PatternTree pattern = tree.getPattern();
    countTypeTest(tree, pattern == null ? tree.getType().toString() : typeOf(pattern));
    return super.visitInstanceOf(tree, null);
  }

  @Override
  public @Nullable Void visitDeconstructionPattern(
      DeconstructionPatternTree tree, @Nullable Void unused) {
    tree.getNestedPatterns().forEach(nested -> countTypeTest(nested, typeOf(nested)));
    return super.visitDeconstructionPattern(tree, null);
  }

  private void countTypeTest(Tree tree, String type) {
    if (isFamily(type)) {
      report.accept(tree, "a test of " + type + " also decides for its future members" + ADVICE);
    } else if (memberOf(type) != null && ++typeTests > 1) {
      report.accept(tree, "a chain of instanceof over commands has a silent default" + ADVICE);
    }
  }

  /** Class maps, {@code isInstance} and comparisons with {@code getClass} need a class literal. */
  @Override
  public @Nullable Void visitMemberSelect(MemberSelectTree tree, @Nullable Void unused) {
    if (tree.getIdentifier().contentEquals("class")
        && memberOf(tree.getExpression().toString()) != null) {
      report.accept(tree, "a test of a command's class has a silent default" + ADVICE);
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
    boolean overCommands =
        cases.stream()
            .flatMap(CommandRules::patternsOf)
            .map(CommandRules::typeOf)
            .anyMatch(type -> isCommand(type) || memberOf(type) != null);
    if (overCommands) {
      cases.forEach(one -> patternsOf(one).forEach(pattern -> checkCase(one, pattern)));
    }
  }

  private void checkCase(CaseTree one, PatternTree pattern) {
    String type = typeOf(pattern);
    if (memberOf(type) == null) {
      report.accept(pattern, "case " + type + " also catches future commands" + ADVICE);
    } else if (pattern instanceof BindingPatternTree binding) {
      checkFamily(binding.getVariable(), one);
    }
  }

  @Override
  public @Nullable Void visitMethod(MethodTree tree, @Nullable Void unused) {
    if (tree.getBody() != null) {
      tree.getParameters().forEach(parameter -> checkFamily(parameter, tree.getBody()));
    }
    return super.visitMethod(tree, null);
  }

  /** Code that gets a whole family must switch over it, or pass it to a method that does. */
  private void checkFamily(VariableTree variable, Tree scope) {
    String type = String.valueOf(variable.getType());
    if (isFamily(type) && !new Dispatch(variable.getName().toString()).isIn(scope)) {
      report.accept(variable, "all members of " + type + " get one answer here" + ADVICE);
    }
  }

  private boolean isCommand(String type) {
    return type.equals(COMMAND) || knowsCommand && type.equals("Command");
  }

  /** The simple name of {@code type} if it is a member of {@code Command}; otherwise null. */
  private @Nullable String memberOf(String type) {
    int dot = type.lastIndexOf('.');
    boolean isMember = dot < 0 ? members.contains(type) : isCommand(type.substring(0, dot));
    return isMember ? type.substring(dot + 1) : null;
  }

  private boolean isFamily(String type) {
    String member = memberOf(type);
    return member != null && FAMILY.matcher(member).matches();
  }

  private static Stream<PatternTree> patternsOf(CaseTree one) {
    return one.getLabels().stream()
        .filter(PatternCaseLabelTree.class::isInstance)
        .map(label -> ((PatternCaseLabelTree) label).getPattern());
  }

  private static String typeOf(PatternTree pattern) {
    return switch (pattern) {
      case BindingPatternTree binding -> String.valueOf(binding.getVariable().getType());
      case DeconstructionPatternTree record -> record.getDeconstructor().toString();
      default -> "";
    };
  }

  /** Looks for a switch over a variable, or a call that has the variable as an argument. */
  private static final class Dispatch extends TreeScanner<@Nullable Void, @Nullable Void> {
    private final String variable;
    private boolean found;

    Dispatch(String variable) {
      this.variable = variable;
    }

    boolean isIn(Tree scope) {
      scan(scope, null);
      return found;
    }

    @Override
    public @Nullable Void scan(@Nullable Tree tree, @Nullable Void unused) {
      found |=
          switch (tree) {
            case SwitchTree statement -> isVariable(statement.getExpression());
            case SwitchExpressionTree expression -> isVariable(expression.getExpression());
            case MethodInvocationTree call ->
                call.getArguments().stream().anyMatch(this::isVariable);
            case null, default -> false;
          };
      return super.scan(tree, null);
    }

    private boolean isVariable(ExpressionTree tree) {
      return tree instanceof ParenthesizedTree inner
          ? isVariable(inner.getExpression())
          : tree instanceof IdentifierTree name && name.getName().contentEquals(variable);
    }
  }
}
