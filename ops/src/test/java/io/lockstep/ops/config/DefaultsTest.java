package io.lockstep.ops.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The command line overrides the environment, and the environment overrides the file. */
class DefaultsTest {
  @Command(name = "node", mixinStandardHelpOptions = true)
  static final class Sample {
    @Option(names = "--client")
    String client;

    @Option(names = "--data")
    String data;

    @Option(names = "--segment-mib", defaultValue = "64", converter = Mebibytes.class)
    int segmentMebibytes;

    @Option(names = "--config")
    String config;
  }

  @TempDir private Path directory;
  private Path file;

  @BeforeEach
  void nameTheFile() {
    file = directory.resolve("node.conf");
  }

  private static Sample parse(Map<String, String> environment, String... arguments) {
    Sample sample = new Sample();
    CommandLine line = new CommandLine(sample);
    line.setDefaultValueProvider(Defaults.of(arguments, environment, line));
    line.parseArgs(arguments);
    return sample;
  }

  private Sample parseFile(String text, Charset charset) throws IOException {
    Files.writeString(file, text, charset);
    return parse(Map.of(), "--config", file.toString());
  }

  @Test
  void eachSourceHasItsPriority() throws IOException {
    Files.writeString(file, "client=from-file\nsegment-mib=16\n");
    String path = file.toString();
    Map<String, String> environment = Map.of("LOCKSTEP_CLIENT", "from-environment");
    assertEquals("from-line", parse(environment, "--config", path, "--client", "from-line").client);
    assertEquals("from-environment", parse(environment, "--config", path).client);
    assertEquals("from-file", parse(Map.of(), "--config=" + path).client);
    assertEquals("from-file", parse(Map.of("LOCKSTEP_CONFIG", path)).client);
    assertEquals(16, parse(Map.of(), "--config", path).segmentMebibytes);
    assertEquals(8, parse(Map.of("LOCKSTEP_SEGMENT_MIB", "8")).segmentMebibytes);
    assertEquals(64, parse(Map.of()).segmentMebibytes);
    assertEquals(64, parse(Map.of("LOCKSTEP_VERSION", "0.1")).segmentMebibytes);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "data=/srv/n1\nsegment-mib=16\n",
        "\uFEFFdata=/srv/n1\nsegment-mib=16\n",
        "data=/srv/n1 \t\nsegment-mib=16 \n",
        "data=/srv/n1\r\nsegment-mib=16\r\n",
        "data=/srv/n1\rsegment-mib=16",
        "data=\"/srv/n1\"\nsegment-mib=\"16\"\n",
        "data='/srv/n1' # disk\nsegment-mib='16'# MiB\n",
        "data=/srv/n1 # the “fast”\u00A0disk\u00A0\nsegment-mib=16",
        "data=/srv/n1 # disk\nsegment-mib=16 # 'MiB'\n",
        "data=/srv/n1\t#disk\nsegment-mib=16MB\n",
        "# n1\n! of three\n\n  data : /srv/n1\nsegment-mib 16\n",
        "DATA=/srv/n1\nSEGMENT_MIB=16\n",
        "Data = /srv/n1\nSegment_Mib = 16\n",
        "LOCKSTEP_DATA=/srv/n1\nLOCKSTEP_SEGMENT_MIB=16\n",
        "--data=/srv/n1\n--segment-mib=16\n",
        "data=/srv/\\\n   n1\nsegment-mib=16\ndata=/srv/n1\n",
      })
  void anotherSpellingMeansTheSame(String text) throws IOException {
    Sample sample = parseFile(text, StandardCharsets.UTF_8);
    assertEquals("/srv/n1", sample.data);
    assertEquals(16, sample.segmentMebibytes);
  }

  @Test
  void aValueMayContainHashesAndQuotes() throws IOException {
    assertEquals("/srv/n#1", parseFile("data=/srv/n#1", StandardCharsets.UTF_8).data);
    assertEquals("/srv/n 1\"", parseFile("data=/srv/n 1\"", StandardCharsets.UTF_8).data);
    assertEquals("/srv/a #1 ", parseFile("data=\"/srv/a #1 \"", StandardCharsets.UTF_8).data);
    assertEquals("/srv/Köln", parseFile("data=/srv/K\\u00f6ln", StandardCharsets.UTF_8).data);
  }

  @Test
  void curlyQuotesAndInvisibleBlanksStayInsideAValue() throws IOException {
    assertEquals("Ann’s\u00A0n1", parseFile("client=Ann’s\u00A0n1", StandardCharsets.UTF_8).client);
    assertEquals("“n1”\u00A0", parseFile("client='“n1”\u00A0'", StandardCharsets.UTF_8).client);
  }

  @Test
  void curlyQuoteOrInvisibleBlankAroundAValueIsRefusedAndShown() {
    Map.of(
            "data=“/srv/n1”", "'data=<U+201C>/srv/n1<U+201D>' has a curly quote or an invisible",
            "data=/srv/n1\u00A0 \r\n", "'data=/srv/n1<U+00A0> ' has",
            "data= \u200B/srv/n1", "'data= <U+200B>/srv/n1' has",
            "data=/srv/n1\u00A0# disk", "'data=/srv/n1<U+00A0># disk' has",
            "data='/srv/a #1'\u3000", "'data='/srv/a #1'<U+3000>' has",
            "\u00A0\u00A0DATA=/srv/n1", "'<U+00A0><U+00A0>DATA' is not an option; did you mean",
            "client=‘ann:s3cret@h:1’", "'***<U+2018>***<U+2019>' has",
            "data=lockstep_0123456789abcdef_s3cret\uFEFF", "'***<U+FEFF>' has")
        .forEach((line, says) -> refused("line 1: " + says, line, StandardCharsets.UTF_8));
    Exception refusal =
        assertThrows(ParameterException.class, () -> parse(Map.of("LOCKSTEP_DATA", "‘/srv/n1’")));
    assertTrue(refusal.getMessage().contains("=<U+2018>/srv/n1<U+2019>"), refusal.getMessage());
  }

  @Test
  void theEnvironmentHasTheSameSyntaxAsAFile() {
    for (String written : List.of("/srv/n1", "\"/srv/n1\"", "/srv/n1\r", " /srv/n1 # disk")) {
      assertEquals("/srv/n1", parse(Map.of("LOCKSTEP_DATA", written)).data, written);
    }
  }

  /**
   * The first release kept trailing spaces, comments and quotes as part of a path, so folders with
   * such names may hold data.
   */
  @Test
  void aFolderWithDataMayContainACommentInItsName() throws IOException {
    for (String after : List.of(" ", " # disk", "\"")) {
      Path clean = directory.resolve("of" + after.length());
      Path odd = Path.of(clean + after);
      Files.createDirectories(odd);
      Files.writeString(odd.resolve("format"), "");
      String line = "data=" + odd + "\n";
      assertEquals(odd.toString(), parseFile(line, StandardCharsets.UTF_8).data);
      if (!after.equals("\"")) {
        Files.createDirectories(clean);
        Files.writeString(clean.resolve("format"), "");
        refused("hold data of a node", line, StandardCharsets.UTF_8);
      }
    }
  }

  @Test
  void aWrongFileIsRefusedWithLineAndCause() {
    Charset utf8 = StandardCharsets.UTF_8;
    refused("line 2: 'cleint' is not an option; did you mean 'client'?", "\ncleint=h:1\n", utf8);
    refused("line 1: the name is not an option; there are client", "xyz=1\n", utf8);
    refused("line 3: 'client' is given twice, with another", "client=h:1\n\nCLIENT=h:2\n", utf8);
    refused(
        "line 2: the file is not encoded as UTF-8",
        "# Köln\ndata=Köln\n",
        StandardCharsets.ISO_8859_1);
    for (String text : List.of("client=h:1\n", "\uFEFFclient=h:1\n", "# n1\n")) {
      refused(" is not text in UTF-8: save it as UTF-8", text, StandardCharsets.UTF_16LE);
      refused(" is not text in UTF-8: save it as UTF-8", text, StandardCharsets.UTF_16BE);
    }
    refused("line 1: \\u begins", "data=C:\\users", utf8);
    refused("is not a complete path", "data=\"/srv/n1\n", utf8);
    refused("is not a complete path", "data=$HOME/n1\n", utf8);
    refused("'--segment-mib'", "segment-mib=many\n", utf8);
  }

  @Test
  void aFileThatCannotBeReadIsNamedWithTheCause() {
    refusedAt("there is no configuration file " + file, file);
    refusedAt("configuration file " + directory + ": Is a directory", directory);
    assertThrows(
        IllegalArgumentException.class, () -> parse(Map.of("LOCKSTEP_CONFIG", "")), "no file");
  }

  private static void refusedAt(String says, Path path) {
    Exception refusal =
        assertThrows(
            IllegalArgumentException.class, () -> parse(Map.of(), "--config", path.toString()));
    assertTrue(refusal.getMessage().contains(says), refusal.getMessage());
  }

  private void refused(String says, String text, Charset charset) {
    RuntimeException refusal =
        assertThrows(RuntimeException.class, () -> parseFile(text, charset), text);
    assertTrue(
        refusal instanceof ParameterException || refusal.getMessage().startsWith(file.toString()),
        refusal.toString());
    assertTrue(refusal.getMessage().contains(says), refusal.getMessage());
  }

  @Test
  void aMisspelledVariableIsReported() {
    CommandLine line = new CommandLine(new Sample());
    Map<String, String> environment =
        Map.of(
            "LOCKSTEP_DATTA", "/srv/n1",
            "LOCKSTEP_JAVA_OPTS", "-Xmx1g",
            "LOCKSTEP_CLIENT", "h:1",
            "LOCKSTEP_SERVICE_HOST", "10.0.0.1",
            "LOCKSTEP_PORT_8400_TCP_ADDR", "10.0.0.1",
            "lockstep_client", "h:1");
    List<String> lines = Defaults.of(new String[0], environment, line).unknownVariables();
    assertEquals(2, lines.size(), lines.toString());
    assertTrue(lines.get(0).contains("LOCKSTEP_DATTA"), lines.toString());
    assertTrue(lines.get(0).endsWith("did you mean LOCKSTEP_DATA?"), lines.toString());
    assertTrue(lines.get(1).endsWith("did you mean LOCKSTEP_CLIENT?"), lines.toString());
  }

  @Test
  void theVariablesOfTheScriptsAreKnown() throws IOException {
    Map<String, String> environment = new TreeMap<>();
    for (String script :
        List.of(
            "lockstep",
            "lockstep-portable",
            "include/server.bash",
            "include/memory.bash",
            "include/class-cache.bash")) {
      Pattern.compile("LOCKSTEP_[A-Z_]+")
          .matcher(Files.readString(Path.of("..", "bin", script)))
          .results()
          .forEach(variable -> environment.put(variable.group(), "1"));
    }
    environment.put("LOCKSTEP_CONFIG", Files.createFile(directory.resolve("empty")).toString());
    assertTrue(environment.containsKey("LOCKSTEP_JAVA_OPTS"), environment.toString());
    CommandLine line = new CommandLine(new Sample());
    assertEquals(List.of(), Defaults.of(new String[0], environment, line).unknownVariables());
  }

  @Test
  void aSizeIsANumberOfMebibytesOrHasItsUnit() {
    Mebibytes sizes = new Mebibytes();
    for (String text : List.of("256", "256MB", "256 MiB", "256m", "0.25g", "262144k", " 256M ")) {
      assertEquals(256, sizes.convert(text), text);
    }
    assertEquals(1_024, sizes.convert("1g"));
    for (String text : List.of("", "-5", "1.5", "1,024", "12 apples", "2000000", "3t", "100k")) {
      assertThrows(CommandLine.TypeConversionException.class, () -> sizes.convert(text), text);
    }
  }
}
