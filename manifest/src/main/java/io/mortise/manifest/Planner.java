// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.secrets.SecretSyntax;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * What the {@link Kind}s work with while they plan one tenant, and what they have found. Not
 * thread-safe.
 */
final class Planner {
    private final TenantApi api;
    private final List<Document> documents;
    private final Caller caller;
    private final SecretResolver secrets;
    private final Pruning pruning;
    private final Map<Class<?>, Object> shared = new HashMap<>();
    private final List<Problem> problems = new ArrayList<>();
    private final List<Problem> forbiddenLosses = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    Planner(
            TenantApi api,
            List<Document> documents,
            Caller caller,
            SecretResolver secrets,
            Pruning pruning) {
        this.api = api;
        this.documents = documents;
        this.caller = caller;
        this.secrets = secrets;
        this.pruning = pruning;
    }

    TenantApi api() {
        return api;
    }

    Caller caller() {
        return caller;
    }

    /**
     * Returns true if the plan may not change what limits the tenant; see {@link
     * Manifest#inTenant}.
     */
    boolean isConfined() {
        return documents.stream().anyMatch(Document::confined);
    }

    /** Returns true if some resources of a kind are deleted unless they are declared. */
    boolean prunes(Kind kind) {
        return pruning.prunes()
                && documents.stream().anyMatch(it -> it.sections().containsKey(kind));
    }

    boolean deletesData() {
        return pruning.deletesData();
    }

    List<Resource> declared(Kind kind) {
        return documents.stream().flatMap(it -> it.resources(kind).stream()).toList();
    }

    /** Returns the prefix of the document that declares a resource, or an empty string. */
    String prefixOf(Kind kind, Resource resource) {
        return documents.stream()
                .filter(it -> it.resources(kind).contains(resource))
                .map(Document::prefix)
                .findFirst()
                .orElse("");
    }

    /** Returns true if a resource with this name is deleted unless it is declared. */
    boolean prunes(Kind kind, String name) {
        return pruning.prunes() && documents.stream().anyMatch(it -> it.covers(kind, name));
    }

    /** Returns those of the broker's names that {@link #prunes} and no document declares. */
    List<String> surplus(Kind kind, Collection<String> existing) {
        Set<String> names = declared(kind).stream().map(Resource::name).collect(Collectors.toSet());
        return existing.stream().filter(it -> !names.contains(it) && prunes(kind, it)).toList();
    }

    /** Returns state that several kinds need, which is created at the first call. */
    <T> T shared(Class<T> type, Function<Planner, T> factory) {
        if (!shared.containsKey(type)) {
            shared.put(type, factory.apply(this));
        }
        return type.cast(Objects.requireNonNull(shared.get(type)));
    }

    /** A resource that the broker accepts, with the body that it was sent and its result. */
    record Validated(Resource resource, ObjectNode body, JsonNode result) {}

    /**
     * Resolves the secrets of a kind's declared resources, posts them to its validation route, and
     * records the errors as problems.
     *
     * @param batchSize the number of resources in one request
     * @return the resources without problems
     */
    List<Validated> validate(Kind kind, int batchSize) {
        return validate(kind, batchSize, UnaryOperator.identity());
    }

    /**
     * Like {@link #validate(Kind, int)}, with a function that returns what is sent for a body. It
     * must be thread-safe.
     */
    List<Validated> validate(Kind kind, int batchSize, UnaryOperator<ObjectNode> request) {
        Map<Resource, ObjectNode> bodies = new LinkedHashMap<>();
        for (Resource resource : declared(kind)) {
            ObjectNode body = resolved(kind, resource);
            if (body != null) {
                bodies.put(resource, body);
            }
        }
        Map<Resource, JsonNode> results = new ConcurrentHashMap<>();
        Concurrently.forEach(
                bodies.keySet().stream().gather(Gatherers.windowFixed(batchSize)).toList(),
                Concurrently.MAX_REQUESTS,
                batch -> {
                    ArrayNode list = JsonNodeFactory.instance.arrayNode();
                    batch.forEach(
                            it -> list.add(request.apply(Objects.requireNonNull(bodies.get(it)))));
                    JsonNode answers = validate(kind, list);
                    for (int i = 0; i < batch.size(); i++) {
                        results.put(batch.get(i), answers.required(i));
                    }
                });
        List<Validated> valid = new ArrayList<>();
        bodies.forEach(
                (resource, body) -> {
                    JsonNode result = Objects.requireNonNull(results.get(resource));
                    for (JsonNode error : result.path("errors")) {
                        refuse(
                                resource,
                                error.path("field").asText(),
                                error.path("message").asText());
                    }
                    if (result.path("errors").isEmpty()) {
                        valid.add(new Validated(resource, body, result));
                    }
                });
        return valid;
    }

    private JsonNode validate(Kind kind, ArrayNode list) {
        return api.send("POST", kind.validationPath(), list).path("results");
    }

    private @Nullable ObjectNode resolved(Kind kind, Resource resource) {
        ObjectNode body = resource.toJson();
        int before = problems.size();
        for (Field field : kind.fields()) {
            if (field.type() == Field.Type.SECRET && resource.has(field.name())) {
                try {
                    String text = resource.text(field.name());
                    String secret =
                            SecretSyntax.resolve(
                                    text,
                                    (scheme, name) ->
                                            secrets.resolve(
                                                    resource.place().source(), scheme, name));
                    body.put(field.name(), secret == null ? text : secret);
                } catch (IOException unavailable) {
                    refuse(resource, field.name(), String.valueOf(unavailable.getMessage()));
                }
            }
        }
        return problems.size() == before ? body : null;
    }

    /** Records a problem with a field; see {@link Resource#problem}. */
    void refuse(Resource resource, String field, String message) {
        problems.add(resource.problem(field, message));
    }

    /** Records a problem with the tenant's documents as a whole. */
    void refuse(String message) {
        problems.add(documents.getFirst().place().problem(message));
    }

    void warn(String message) {
        warnings.add(message);
    }

    /**
     * Asks the broker what a change of a retention or limit would discard. If stored messages are
     * at risk, the plan cannot be applied unless deleting data is allowed.
     *
     * @param subject begins the message about the loss
     * @return sends the change. The broker refuses it if it would discard more than the plan showed
     */
    Runnable guarded(
            Resource resource,
            String field,
            String subject,
            String method,
            String path,
            ObjectNode body) {
        JsonNode loss = api.preview(method, path, body).path("loss");
        String findings = findings(loss);
        String message = subject + " (" + findings + ")";
        if (loss.path("atRisk").asLong() > 0 && !deletesData()) {
            String refusal = message + "; to accept that, add --delete-data (operator: deleteData)";
            warn(refusal);
            forbiddenLosses.add(resource.problem(field, refusal));
        } else if (!findings.isEmpty()) {
            warn(message);
        }
        return confirmation(method, path, body, loss);
    }

    /** Returns the request that discards no more than a preview of it has found. */
    private Runnable confirmation(String method, String path, ObjectNode body, JsonNode loss) {
        ObjectNode confirmed = body.deepCopy();
        ArrayNode bounds = confirmed.putArray("bounds");
        if (deletesData()) {
            loss.path("bounds").forEach(bounds::add);
        }
        return () -> api.send(method, path, confirmed);
    }

    /**
     * Previews a deletion, and warns of the messages that it discards.
     *
     * @return sends the deletion. The broker refuses it if it would discard more than that
     */
    Runnable boundedDeletion(Change change, String path, ObjectNode body) {
        JsonNode loss = api.preview("POST", path, body).path("loss");
        if (loss.path("count").asLong() + loss.path("atRisk").asLong() > 0) {
            warn(
                    "the deletion of %s '%s' of tenant '%s' can discard messages (%s)"
                            .formatted(
                                    change.kind(), change.name(), change.tenant(), findings(loss)));
        }
        return confirmation("POST", path, body, loss);
    }

    private static String findings(JsonNode loss) {
        return loss.path("findings")
                .valueStream()
                .map(JsonNode::asText)
                .collect(Collectors.joining("; "));
    }

    List<Problem> forbiddenLosses() {
        return Collections.unmodifiableList(forbiddenLosses);
    }

    Change change(Change.Action action, Kind kind, String name, List<String> details) {
        return new Change(action, api.tenant(), kind.name(), name, details);
    }

    void add(Stage stage, Change change, Runnable requests) {
        add(new Step(stage, List.of(change), requests));
    }

    void add(Step step) {
        steps.add(step);
    }

    /**
     * Adds the deletion of a resource that can hold messages if that is allowed, or else a warning.
     *
     * @param requests called only if the deletion is allowed
     */
    void addDeletionOfData(Stage stage, Change change, Supplier<Runnable> requests) {
        if (deletesData()) {
            add(stage, change, requests.get());
        } else {
            warn(
                    "%s '%s' of tenant '%s' is not declared, but stays because deleting data is not allowed"
                            .formatted(change.kind(), change.name(), change.tenant()));
        }
    }

    List<Problem> problems() {
        return Collections.unmodifiableList(problems);
    }

    List<Step> steps() {
        return Collections.unmodifiableList(steps);
    }

    List<String> warnings() {
        return Collections.unmodifiableList(warnings);
    }
}
