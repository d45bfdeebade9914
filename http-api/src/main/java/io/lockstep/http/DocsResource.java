package io.lockstep.http;

import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.server.Exchange;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * {@code /docs}: the OpenAPI document as a Swagger UI page. A content security policy lets the
 * browser load only files of this node.
 */
public final class DocsResource {
  /** The route. */
  public static final String PATH = "/docs";

  /** The path prefix of the page's files. */
  public static final String PREFIX = PATH + "/";

  /** The content security policy of the pages: a browser may load files only from this node. */
  private static final String CONTENT_POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private static final String SWAGGER_UI = "swagger-ui";
  private static final List<String> SWAGGER_FILES =
      List.of("swagger-ui.css", "swagger-ui-bundle.js", "favicon-32x32.png");

  private final Map<String, StaticFile> files = new HashMap<>();

  public DocsResource() {
    files.put("", ownFile("index.html"));
    files.put("start.js", ownFile("start.js"));
    SWAGGER_FILES.forEach(name -> files.put(name, swaggerFile(name)));
    for (String name : ConsoleFiles.NAMES) {
      files.put(ConsoleFiles.DIRECTORY + name, ownFile(ConsoleFiles.DIRECTORY + name));
    }
  }

  public void serve(Exchange exchange) {
    exchange.refuseBody();
    exchange.query().finish();

    StaticFile file = files.get(exchange.parameter().raw());
    if (file == null) {
      exchange.problem(Problem.of(ProblemCode.NO_SUCH_ROUTE, "the documentation has no such file"));
      return;
    }
    send(exchange, file);
  }

  /**
   * The console page, which shows the cluster. Its other files are served under {@link #PREFIX}.
   */
  static StaticFile console() {
    return ownFile(ConsoleFiles.DIRECTORY + "index.html");
  }

  /** Sends a page or one of its files, with the content security policy. */
  static void send(Exchange exchange, StaticFile file) {
    exchange
        .with(HeaderNames.CONTENT_POLICY, CONTENT_POLICY)
        .with(HeaderNames.NOSNIFF_NAME, HeaderNames.NOSNIFF);
    file.send(exchange);
  }

  private static StaticFile ownFile(String name) {
    return new StaticFile(
        contentType(name), () -> ClassPath.read(DocsResource.class, "docs/" + name));
  }

  private static StaticFile swaggerFile(String name) {
    return new StaticFile(
        contentType(name),
        () ->
            ClassPath.read(
                DocsResource.class,
                "/META-INF/resources/webjars/" + SWAGGER_UI + "/" + version() + "/" + name));
  }

  private static String contentType(String name) {
    return switch (name.substring(name.lastIndexOf('.') + 1)) {
      case "html" -> "text/html; charset=utf-8";
      case "js" -> "text/javascript; charset=utf-8";
      case "css" -> "text/css; charset=utf-8";
      case "svg" -> "image/svg+xml";
      case "png" -> "image/png";
      default -> throw new IllegalArgumentException("unknown type of file: " + name);
    };
  }

  /** The version of the bundled Swagger UI: it is part of the path of its files. */
  private static String version() throws IOException {
    Properties properties = new Properties();
    properties.load(
        new ByteArrayInputStream(
            ClassPath.read(
                DocsResource.class,
                "/META-INF/maven/org.webjars/" + SWAGGER_UI + "/pom.properties")));
    return properties.getProperty("version", "");
  }
}
