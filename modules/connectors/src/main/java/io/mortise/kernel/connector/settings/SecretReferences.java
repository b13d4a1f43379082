// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import io.mortise.kernel.config.ConfigText;
import io.mortise.secrets.SecretSyntax;
import io.mortise.spi.connector.SettingFault;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Resolves the secret references {@code ${file:NAME:KEY}}, {@code ${file:NAME}} and {@code
 * ${env:NAME}}, alone or inside a value. A user who may create a connector can obtain any
 * referenced value, so references are limited to the files and variables that mortise.yaml allows.
 * Thread-safe; methods block.
 */
public final class SecretReferences {
    private final ConfinedFiles files;
    private final List<String> variables;
    private final UnaryOperator<@Nullable String> environment;

    /**
     * Creates a resolver.
     *
     * @param variables the name prefixes of the environment variables that may be referenced
     * @param environment returns a variable's value, or null if it is not set
     */
    public SecretReferences(
            ConfinedFiles files,
            List<String> variables,
            UnaryOperator<@Nullable String> environment) {
        this.files = files;
        this.variables = List.copyOf(variables);
        this.environment = environment;
    }

    /**
     * Settings whose secret references have been resolved.
     *
     * @param concealed the names of the settings that now contain a secret
     * @param references maps each secret to the reference that it replaced
     * @param faults the errors of unresolved references, whose settings are omitted from the values
     */
    public record Resolved(
            Map<String, String> values,
            Set<String> concealed,
            Map<String, String> references,
            List<SettingFault> faults) {
        public Resolved {
            values = Map.copyOf(values);
            concealed = Set.copyOf(concealed);
            references = Map.copyOf(references);
            faults = List.copyOf(faults);
        }
    }

    /** Resolves all references, without caching. */
    public Resolved resolve(Map<String, String> given) {
        Map<String, String> values = new HashMap<>(given);
        Set<String> concealed = new HashSet<>();
        Map<String, String> references = new LinkedHashMap<>();
        List<SettingFault> faults = new ArrayList<>();
        for (Map.Entry<String, String> setting : new TreeMap<>(given).entrySet()) {
            String name = setting.getKey();
            try {
                values.put(
                        name,
                        SecretSyntax.resolveInside(
                                setting.getValue(),
                                this::lookUp,
                                (secret, reference) -> {
                                    concealed.add(name);
                                    references.put(secret, reference);
                                }));
            } catch (IOException unavailable) {
                concealed.add(name);
                values.remove(name);
                faults.add(new SettingFault(name, String.valueOf(unavailable.getMessage())));
            }
        }
        return new Resolved(values, concealed, references, faults);
    }

    /** Other placeholders, such as {@code ${date:yyyy}}, are left to the connector. */
    private @Nullable String lookUp(String scheme, String name) throws IOException {
        return switch (scheme) {
            case "env" -> variable(name);
            case "file" -> inFile(name);
            default -> null;
        };
    }

    private String variable(String name) throws IOException {
        if (variables.stream().noneMatch(name::startsWith)) {
            throw new IOException(
                    "refers to the environment variable '"
                            + name
                            + "', but only those that begin with "
                            + (variables.isEmpty() ? "nothing" : String.join(" or ", variables))
                            + " may be used (connectors.secretVariables in mortise.yaml)");
        }
        String value = environment.apply(name);
        if (value == null) {
            throw new IOException(
                    "refers to the environment variable '"
                            + name
                            + "', which is not set for the broker");
        }
        return value;
    }

    /**
     * Reads a secret from a file.
     *
     * @param place {@code NAME} or {@code NAME:KEY}
     */
    private String inFile(String place) throws IOException {
        int colon = place.indexOf(':');
        String name = colon < 0 ? place : place.substring(0, colon);
        try {
            String text = ConfigText.decoded(files.read(name));
            return colon < 0
                    ? FileText.withoutLastLineEnd(text)
                    : FileText.value(text, place.substring(colon + 1));
        } catch (IOException failed) {
            throw new IOException(
                    "refers to the file '"
                            + name
                            + "': "
                            + failed.getMessage()
                            + " (secret files are read from conf/secrets, or from"
                            + " connectors.secretDirectories in mortise.yaml)");
        }
    }
}
