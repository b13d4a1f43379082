// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds variables that nothing has replaced, and that would be stored as text. Those that would
 * open access are problems. The others are warnings, because clients can create such names, and
 * their export must stay valid. {@link ResourceReader} checks the secrets.
 */
final class Placeholders {
    private static final Pattern VARIABLE = Pattern.compile("\\$([A-Za-z_][A-Za-z0-9_]*)");

    private static final Pattern REFERENCE = Pattern.compile("\\$\\{(env|file|secret):");
    private static final Pattern TEMPLATE = Pattern.compile("\\$\\{[^{}]*}|\\{\\{[^{}]*}}");

    private final SecretResolver secrets;
    private final List<Problem> problems = new ArrayList<>();
    private final List<Problem> warnings = new ArrayList<>();

    /** Checks the resources of documents. */
    Placeholders(List<Document> documents, SecretResolver secrets) {
        this.secrets = secrets;
        for (Kind kind : Kinds.ALL) {
            documents.stream()
                    .flatMap(it -> it.resources(kind).stream())
                    .forEach(resource -> kind.fields().forEach(it -> check(kind, resource, it)));
        }
    }

    List<Problem> problems() {
        return List.copyOf(problems);
    }

    List<Problem> warnings() {
        return List.copyOf(warnings);
    }

    private void check(Kind kind, Resource resource, Field field) {
        JsonNode value = resource.get(field.name());
        if (field.type() == Field.Type.TEXT || field.type() == Field.Type.TEXTS) {
            (value.isArray() ? value.valueStream() : Stream.of(value))
                    .forEach(it -> checkText(kind, resource, field.name(), it.asText()));
        }
    }

    private void checkText(Kind kind, Resource resource, String field, String text) {
        boolean reference = REFERENCE.matcher(text).find();
        boolean decidesAccess = kind instanceof RuleKind || kind instanceof UserKind;
        boolean denies = resource.text("effect").equals("deny");
        // Outside denials only the whole name counts, because MQTT topics can begin with $.
        Matcher variable =
                VARIABLE.matcher(field.equals("principal") ? StoredRule.nameIn(text) : text);
        if (reference
                || TEMPLATE.matcher(text).find()
                || (denies && containsSetVariable(resource, text))
                || (variable.matches() && isSet(resource, variable.group(1)))) {
            boolean refused = (reference && decidesAccess) || denies;
            (refused ? problems : warnings)
                    .add(
                            resource.problem(
                                    field,
                                    "has a placeholder, which counts as plain text here: only"
                                        + " secrets can be references. Write the value itself"));
        }
    }

    private boolean containsSetVariable(Resource resource, String text) {
        return VARIABLE.matcher(text)
                .results()
                .map(it -> it.group(1))
                .anyMatch(it -> !it.equals("SYS") && isSet(resource, it));
    }

    private boolean isSet(Resource resource, String variable) {
        try {
            secrets.resolve(resource.place().source(), "env", variable);
            return true;
        } catch (IOException unset) {
            return false;
        }
    }
}
