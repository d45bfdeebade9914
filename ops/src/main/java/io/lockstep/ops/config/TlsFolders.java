package io.lockstep.ops.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The folders with the certificates: {@code tls.crt}, {@code tls.key} and {@code ca.crt}. The
 * folder for clients may lack {@code ca.crt}.
 *
 * @param node the value of {@code --tls}
 * @param clients the value of {@code --tls-clients}; null without it
 */
public record TlsFolders(Path node, @Nullable Path clients) {}
