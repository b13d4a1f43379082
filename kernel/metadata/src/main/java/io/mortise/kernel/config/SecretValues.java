// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import io.mortise.kernel.runtime.WholeFile;
import io.mortise.secrets.FileExposure;
import io.mortise.secrets.SecretMask;
import io.mortise.secrets.SecretSyntax;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Reads the secrets of users.yaml and of the plugins in mortise.yaml. A value is either the secret
 * itself, or one reference: {@code ${env:NAME}} or {@code ${file:PATH}}. Unlike a connector's
 * settings, these files belong to the operator, so they may refer to any variable and any file.
 */
public final class SecretValues {
    private final Path file;
    private final Map<String, String> environment;
    private final Set<String> readVariables = new HashSet<>();
    private final Set<Path> readFiles = new HashSet<>();
    private boolean hasInlineSecret;

    /**
     * Creates a resolver for the secrets of one file.
     *
     * @param file the file against whose directory relative paths are resolved
     */
    SecretValues(Path file, Map<String, String> environment) {
        this.file = file;
        this.environment = environment;
    }

    Set<String> readVariables() {
        return readVariables;
    }

    /** Returns true if a secret that was read is written in the file itself. */
    boolean hasInlineSecret() {
        return hasInlineSecret;
    }

    Set<Path> readFiles() {
        return readFiles;
    }

    /** Returns the secret of a setting, or null if the setting is absent. */
    @Nullable String read(Section section, String key) throws ConfigException {
        String value = section.optional(key);
        if (value == null) {
            return null;
        }
        String secret = resolve(section, key, value);
        String fault = secret == null ? findPlaceholder(value) : null;
        if (fault != null) {
            throw section.fault(key, fault);
        }
        hasInlineSecret |= secret == null;
        return secret == null ? value : secret;
    }

    /**
     * Returns the settings of a plugin, with each value resolved that is a reference.
     *
     * @param exposed whether every user of the machine can read the file
     */
    PluginSection readPlugin(Section section, boolean exposed) throws ConfigException {
        PluginSection written = section.flattened();
        Map<String, String> settings = new HashMap<>(written.settings());
        Set<String> resolved = new HashSet<>();
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            String secret = resolve(section, setting.getKey(), setting.getValue());
            if (secret != null) {
                setting.setValue(secret);
                resolved.add(setting.getKey());
            }
        }
        var sources = new SecretSources(readVariables, readFiles, exposed ? file : null);
        return new PluginSection(settings, written.variables(), resolved, sources, written.where());
    }

    /**
     * Returns why a plugin's setting cannot hold its secret as it is written, or null if it can.
     *
     * @param secret whether the plugin declares the setting as a secret. Any other setting can have
     *     a password inside a URL
     */
    public static @Nullable String findFault(PluginSection section, String key, boolean secret) {
        String value = section.settings().getOrDefault(key, "");
        if (value.isEmpty() || section.resolved().contains(key)) {
            return null;
        }
        String placeholder = secret ? findPlaceholder(value) : null;
        Path exposed = section.sources().exposedFile();
        if (placeholder != null || exposed == null || section.variables().containsKey(key)) {
            return placeholder;
        }
        return secret || SecretMask.isUrlWithPassword(value) ? FileExposure.remedy(exposed) : null;
    }

    /** Returns why a text that is not a reference cannot be a secret, or null if it can. */
    static @Nullable String findPlaceholder(String text) {
        return SecretSyntax.isPlaceholder(text)
                ? "the value looks like a placeholder, and would become the secret itself."
                        + " Write ${env:NAME} or ${file:PATH} as the whole value"
                : null;
    }

    /** Returns the secret to which a setting's value refers, or null if it is not a reference. */
    private @Nullable String resolve(Section section, String key, String value)
            throws ConfigException {
        try {
            return SecretSyntax.resolve(
                    value, (scheme, name) -> lookUp(section, key, scheme, name));
        } catch (IOException | InvalidPathException unavailable) {
            throw unavailable.getCause() instanceof ConfigException fault
                    ? fault
                    : section.fault(key, String.valueOf(unavailable.getMessage()));
        }
    }

    private @Nullable String lookUp(Section section, String key, String scheme, String name)
            throws IOException {
        return switch (scheme) {
            case "env" -> variable(name);
            case "file" -> file(section, key, name);
            default -> null;
        };
    }

    private String variable(String name) throws IOException {
        readVariables.add(name);
        String value = environment.get(name);
        if (value == null) {
            throw new IOException("the environment variable " + name + " is not set");
        }
        return value;
    }

    private String file(Section section, String key, String name) throws IOException {
        try {
            Path secret = file.resolveSibling(HomePath.of(section, key, name));
            readFiles.add(secret.toAbsolutePath().normalize());
            FileExposure.requirePrivate(secret);
            return ConfigText.decoded(secret.toString(), WholeFile.read(secret));
        } catch (ConfigException fault) {
            throw new IOException(fault);
        }
    }
}
