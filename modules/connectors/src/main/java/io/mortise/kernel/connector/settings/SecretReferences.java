// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Resolves the secret references {@code ${file:NAME:KEY}}, {@code ${file:NAME}} and {@code
 * ${env:NAME}}, alone or inside a value. A user who may create a connector can obtain any
 * referenced value, so references are limited to the files and variables that mortise.yaml allows.
 * Thread-safe; methods block.
 */
public final class SecretReferences {
    /**
     * Matches a secret reference. Other placeholders, such as {@code ${topic}}, are left to the
     * connector.
     */
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{(file|env):([^{}]*)}");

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

    /** Thrown if a reference cannot be resolved. */
    private static final class UnresolvedException extends Exception {
        private static final long serialVersionUID = 1L;

        UnresolvedException(String message) {
            super(message, null, false, false);
        }
    }

    /** Returns true if a value consists only of a reference, and so is not itself a secret. */
    static boolean isReference(String value) {
        return REFERENCE.matcher(value).matches();
    }

    /** Resolves all references, without caching. */
    public Resolved resolve(Map<String, String> given) {
        Map<String, String> values = new HashMap<>(given);
        Set<String> concealed = new HashSet<>();
        Map<String, String> references = new LinkedHashMap<>();
        List<SettingFault> faults = new ArrayList<>();
        for (Map.Entry<String, String> setting : new TreeMap<>(given).entrySet()) {
            String name = setting.getKey();
            Matcher reference = REFERENCE.matcher(setting.getValue());
            if (!reference.find()) {
                continue;
            }
            concealed.add(name);
            try {
                values.put(name, resolve(setting.getValue(), reference, references));
            } catch (UnresolvedException wrong) {
                values.remove(name);
                faults.add(new SettingFault(name, String.valueOf(wrong.getMessage())));
            }
        }
        return new Resolved(values, concealed, references, faults);
    }

    private String resolve(String text, Matcher reference, Map<String, String> references)
            throws UnresolvedException {
        StringBuilder resolved = new StringBuilder();
        int from = 0;
        do {
            String secret =
                    reference.group(1).equals("env")
                            ? variable(reference.group(2))
                            : inFile(reference.group(2));
            references.put(secret, reference.group());
            resolved.append(text, from, reference.start()).append(secret);
            from = reference.end();
        } while (reference.find());
        return resolved.append(text, from, text.length()).toString();
    }

    private String variable(String name) throws UnresolvedException {
        if (variables.stream().noneMatch(name::startsWith)) {
            throw new UnresolvedException(
                    "refers to the environment variable '"
                            + name
                            + "', but only those that begin with "
                            + (variables.isEmpty() ? "nothing" : String.join(" or ", variables))
                            + " may be used (connectors.secretVariables in mortise.yaml)");
        }
        String value = environment.apply(name);
        if (value == null) {
            throw new UnresolvedException(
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
    private String inFile(String place) throws UnresolvedException {
        int colon = place.indexOf(':');
        String name = colon < 0 ? place : place.substring(0, colon);
        try {
            String text = FileText.decoded(files.read(name));
            return colon < 0
                    ? FileText.withoutLastLineEnd(text)
                    : FileText.value(text, place.substring(colon + 1));
        } catch (IOException failed) {
            throw new UnresolvedException(
                    "refers to the file '"
                            + name
                            + "': "
                            + failed.getMessage()
                            + " (secret files are read from conf/secrets, or from"
                            + " connectors.secretDirectories in mortise.yaml)");
        }
    }
}
