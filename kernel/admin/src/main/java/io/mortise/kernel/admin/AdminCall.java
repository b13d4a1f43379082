// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.kernel.config.NearestName;
import io.mortise.kernel.config.Quantity;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.protocol.Audit;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An administrative request as its handler sees it. The accessors refuse the request if a required
 * value is missing or has the wrong type.
 */
public final class AdminCall {
    private final Request request;
    private final CallerRights rights;
    private final Map<String, String> variables;
    private final Consumer<Runnable> idle;

    AdminCall(Request request, CallerRights rights, Map<String, String> variables) {
        this(request, rights, variables, Runnable::run);
    }

    AdminCall(
            Request request,
            CallerRights rights,
            Map<String, String> variables,
            Consumer<Runnable> idle) {
        this.request = request;
        this.rights = rights;
        this.variables = Map.copyOf(variables);
        this.idle = idle;
    }

    public Request request() {
        return request;
    }

    /** Runs a long wait, during which other requests may use this one's {@link WorkingMemory}. */
    public void idle(Runnable wait) {
        idle.accept(wait);
    }

    /** Returns the value of a path variable of the route's pattern. */
    public String variable(String name) {
        String value = variables.get(name);
        if (value == null) {
            throw new IllegalStateException("the pattern of this route has no {" + name + "}");
        }
        return value;
    }

    /** Returns the tenant in the query, or else the caller's own. */
    public TenantId tenant() {
        String name = request.query().getOrDefault("tenant", rights.ownTenant().name());
        try {
            return new TenantId(name);
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Refuses the request if its query names another tenant than that of a resource whose name is
     * unique in the whole broker.
     *
     * @param resource describes the resource in the refusal
     */
    public void refuseOtherTenant(TenantId owner, String resource) {
        String named = request.query().get("tenant");
        if (named != null && !named.equals(owner.name())) {
            throw invalid(
                    "%s belongs to tenant '%s', not to '%s'; nothing was changed"
                            .formatted(resource, owner.name(), named));
        }
    }

    /** Refuses the request unless the caller may perform the operation in the request's tenant. */
    public void require(Operation operation, ResourceType type, String name) {
        rights.require(tenant(), operation, type, name);
    }

    /** Returns true if the caller may perform the operation in the request's tenant. */
    public boolean allows(Operation operation, ResourceType type, String name) {
        return rights.allow(tenant(), operation, type, name);
    }

    /** Returns true if the caller may see a connector. */
    public boolean seesConnector(String name) {
        return allows(Operation.DESCRIBE, ResourceType.CONNECTOR, name);
    }

    /** Returns true if the caller may see the clients of the request's tenant. */
    public boolean seesClients() {
        return rights.allowInTenant(tenant(), Operation.DESCRIBE, CallerRights.BROKER);
    }

    /**
     * Returns the caller's principal in the request's tenant, or refuses the request if it has
     * none.
     */
    public Principal principal() {
        Principal principal = rights.in(tenant());
        if (principal == null) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "the caller is not a user of the tenant " + tenant().name());
        }
        return principal;
    }

    /** Returns an audit entry for an effect that the request itself does not show. */
    public Audit.Change change(String action, String resource) {
        return new Audit.Change(
                rights.caller().principal(),
                rights.host(),
                "http",
                action,
                resource,
                Map.of(),
                true);
    }

    /** See {@link Request#traceContext}. */
    public Map<String, String> traceContext() {
        return request.traceContext();
    }

    public CallerRights rights() {
        return rights;
    }

    /** Returns the query. Refuses any parameter other than the given ones and {@code tenant}. */
    public Query query(String... parameters) {
        List<String> known = List.of(parameters);
        for (String present : request.query().keySet()) {
            if (!present.equals("tenant")) {
                refuseUnknown("parameter", present, known);
            }
        }
        return new Query(request.query());
    }

    /** Returns the query, for routes that accept {@link UndeclaredParameters}. */
    public Query anyQuery() {
        return new Query(request.query());
    }

    /** Like {@link #body}, but treats a missing body as an empty object. */
    public Body optionalBody(String... members) {
        return request.body().length == 0
                ? new Body(AdminJson.MAPPER.createObjectNode())
                : body(members);
    }

    /** Returns the body. Refuses any member other than the given ones. */
    public Body body(String... members) {
        Body body = new Body(parsed());
        body.refuseOthersThan(List.of(members));
        return body;
    }

    /**
     * Returns the objects of a body that is one object or a list of objects. Refuses any member
     * other than the given ones.
     */
    public List<Body> bodies(String... members) {
        JsonNode node = parsedAny();
        List<Body> bodies = new ArrayList<>();
        for (JsonNode item : node.isArray() ? node : List.of(node)) {
            if (!(item instanceof ObjectNode object)) {
                throw invalid("the body must be a JSON object, or a list of them");
            }
            Body body = new Body(object);
            body.refuseOthersThan(List.of(members));
            bodies.add(body);
        }
        return bodies;
    }

    private static void refuseUnknown(String what, String present, List<String> known) {
        if (!known.contains(present)) {
            String nearest = NearestName.of(present, known);
            throw invalid(
                    "unknown "
                            + what
                            + " '"
                            + present
                            + "'"
                            + (nearest == null
                                    ? "; known: " + known
                                    : "; did you mean '" + nearest + "'?"));
        }
    }

    private ObjectNode parsed() {
        if (parsedAny() instanceof ObjectNode object) {
            return object;
        }
        throw invalid("the body must be a JSON object");
    }

    private JsonNode parsedAny() {
        try {
            return AdminJson.MAPPER.readTree(request.body());
        } catch (JsonProcessingException e) {
            String message = e.getOriginalMessage();
            if (message.startsWith("Token count")) {
                throw new RefusedException(
                        Reason.TOO_LARGE,
                        "the body has more than %d JSON tokens (names, values and brackets), which is about %d small messages. Send several smaller requests"
                                .formatted(
                                        AdminJson.MAX_REQUEST_TOKENS,
                                        AdminJson.MAX_REQUEST_TOKENS / 6));
            }
            throw invalid(
                    message.startsWith("Duplicate field")
                            ? "the body has the member"
                                    + message.substring("Duplicate field".length())
                                    + " twice"
                            : "the body is not valid JSON: " + message);
        } catch (IOException e) {
            throw invalid("the body is not valid JSON: " + e.getMessage());
        }
    }

    public static RefusedException invalid(String message) {
        return new RefusedException(Reason.INVALID_REQUEST, message);
    }

    /** The query parameters of a request. */
    public static final class Query {
        private final Map<String, String> parameters;

        Query(Map<String, String> parameters) {
            this.parameters = parameters;
        }

        public boolean has(String name) {
            return parameters.containsKey(name);
        }

        /** Returns a parameter, or an empty string if it is absent. */
        public String text(String name) {
            return parameters.getOrDefault(name, "");
        }

        /** Returns a boolean parameter, or false if it is absent. */
        public boolean flag(String name) {
            String text = parameters.getOrDefault(name, "false");
            if (!text.equals("true") && !text.equals("false")) {
                throw invalid("'" + name + "' must be true or false");
            }
            return text.equals("true");
        }

        public long number(String name, long fallback, long least, long most) {
            String text = parameters.get(name);
            if (text == null) {
                return fallback;
            }
            try {
                long value = Long.parseLong(text.trim());
                if (value >= least && value <= most) {
                    return value;
                }
            } catch (NumberFormatException wrong) {
                // Reported below.
            }
            throw invalid(
                    "'%s': '%s' is not a whole number from %d to %d"
                            .formatted(name, text, least, most));
        }
    }

    /** A JSON object. */
    public static final class Body {
        private static final int MAX_TABLE_DEPTH = 32;

        private final ObjectNode node;

        Body(ObjectNode node) {
            this.node = node;
        }

        /** Returns the whole object as JSON text. */
        public String json() {
            return node.toString();
        }

        private List<String> names() {
            List<String> names = new ArrayList<>();
            node.fieldNames().forEachRemaining(names::add);
            return names;
        }

        private void refuseOthersThan(List<String> known) {
            names().forEach(present -> refuseUnknown("member", present, known));
        }

        public boolean has(String name) {
            return node.hasNonNull(name);
        }

        /** Returns true if the member is present, even if its value is null. */
        public boolean mentions(String name) {
            return node.has(name);
        }

        /** Returns a nested object, which may have these members and no others. */
        public Body object(String name, String... members) {
            if (!(node.get(name) instanceof ObjectNode object)) {
                throw invalid("'" + name + "' must be an object");
            }
            Body body = new Body(object);
            body.refuseOthersThan(List.of(members));
            return body;
        }

        /** Returns the objects of a list. Refuses any member other than the given ones. */
        public List<Body> objects(String name, String... members) {
            List<Body> objects = new ArrayList<>();
            for (JsonNode item : node.path(name)) {
                if (!(item instanceof ObjectNode object)) {
                    throw invalid("'" + name + "' must be a list of objects");
                }
                Body body = new Body(object);
                body.refuseOthersThan(List.of(members));
                objects.add(body);
            }
            if (has(name) && !node.get(name).isArray()) {
                throw invalid("'" + name + "' must be a list of objects");
            }
            return objects;
        }

        public boolean flag(String name) {
            if (has(name) && !node.get(name).isBoolean()) {
                throw invalid("'" + name + "' must be true or false");
            }
            return node.path(name).asBoolean();
        }

        public String text(String name) {
            String text = optional(name);
            if (text == null) {
                throw invalid("'" + name + "' is missing");
            }
            return text;
        }

        /** Returns a string member, or null if it is absent. */
        public @Nullable String optional(String name) {
            if (!has(name)) {
                return null;
            }
            if (!node.get(name).isTextual()) {
                throw invalid("'" + name + "' must be a string");
            }
            return node.get(name).textValue();
        }

        public int integer(String name, int fallback) {
            if (!has(name)) {
                return fallback;
            }
            if (!node.get(name).canConvertToInt() || !node.get(name).isIntegralNumber()) {
                throw invalid("'" + name + "' must be a whole number");
            }
            return node.get(name).intValue();
        }

        public long number(String name, long fallback) {
            if (!has(name)) {
                return fallback;
            }
            if (!node.get(name).canConvertToLong() || !node.get(name).isIntegralNumber()) {
                throw invalid("'" + name + "' must be a whole number");
            }
            return node.get(name).longValue();
        }

        public <E extends Enum<E>> E choice(String name, Class<E> type, E fallback) {
            String value = optional(name);
            if (value == null) {
                return fallback;
            }
            try {
                return Enum.valueOf(type, value.toUpperCase(Locale.ROOT));
            } catch (IllegalArgumentException e) {
                throw invalid(
                        "'"
                                + name
                                + "': value '"
                                + value
                                + "' is not allowed; allowed: "
                                + Stream.of(type.getEnumConstants())
                                        .map(it -> it.name().toLowerCase(Locale.ROOT))
                                        .collect(Collectors.joining(", ")));
            }
        }

        /** Returns a list of strings, which is empty if the member is absent. */
        public List<String> texts(String name) {
            List<String> texts = new ArrayList<>();
            for (JsonNode item : node.path(name)) {
                if (!item.isTextual()) {
                    throw invalid("'" + name + "' must be a list of strings");
                }
                texts.add(item.textValue());
            }
            if (has(name) && !node.get(name).isArray()) {
                throw invalid("'" + name + "' must be a list of strings");
            }
            return texts;
        }

        /**
         * Returns an object member as a map of strings. Its values may be strings, numbers,
         * booleans, lists of these (joined by commas) or null. Durations and sizes are converted to
         * the unit with which the key ends.
         */
        public Map<String, @Nullable String> map(String name) {
            Map<String, @Nullable String> map = new LinkedHashMap<>();
            if (!has(name)) {
                return map;
            }
            if (!node.get(name).isObject()) {
                throw invalid("'" + name + "' must be an object");
            }
            for (Map.Entry<String, JsonNode> entry : node.get(name).properties()) {
                map.put(entry.getKey(), setting(name + "." + entry.getKey(), entry.getValue()));
            }
            return map;
        }

        private static @Nullable String setting(String key, JsonNode value) {
            if (value.isNull()) {
                return null;
            }
            if (value.isValueNode()) {
                return Quantity.plain(key, value.asText());
            }
            List<String> items = new ArrayList<>();
            for (JsonNode item : value) {
                if (!value.isArray() || !item.isValueNode() || item.isNull()) {
                    throw invalid("'" + key + "' must be one value, or a list of values");
                }
                items.add(item.asText());
            }
            return String.join(",", items);
        }

        /**
         * Returns an object member with the types of its values: Boolean, Long, Double, String,
         * List, Map or null. It is empty if the member is absent.
         */
        public Map<String, @Nullable Object> table(String name) {
            if (has(name) && !node.get(name).isObject()) {
                throw invalid("'" + name + "' must be an object");
            }
            return table(name, node.path(name), 1);
        }

        private static Map<String, @Nullable Object> table(
                String name, JsonNode object, int depth) {
            Map<String, @Nullable Object> table = new TreeMap<>();
            object.forEachEntry((key, value) -> table.put(key, typed(name, value, depth)));
            return table;
        }

        private static @Nullable Object typed(String name, JsonNode value, int depth) {
            if (depth > MAX_TABLE_DEPTH) {
                throw invalid("'" + name + "' is nested more than " + MAX_TABLE_DEPTH + " deep");
            } else if (value.isIntegralNumber() && !value.canConvertToLong()) {
                throw invalid("'" + name + "' has a whole number of more than 64 bits");
            }
            return switch (value.getNodeType()) {
                case OBJECT -> table(name, value, depth + 1);
                case ARRAY -> value.valueStream().map(it -> typed(name, it, depth + 1)).toList();
                case NUMBER ->
                        value.isIntegralNumber()
                                ? (Object) value.longValue()
                                : (Object) value.doubleValue();
                case BOOLEAN -> value.booleanValue();
                default -> value.textValue();
            };
        }

        /** Like {@link #map}, but omits null values, so that their defaults apply. */
        public Map<String, String> settings(String name) {
            Map<String, String> settings = new LinkedHashMap<>();
            for (Map.Entry<String, @Nullable String> entry : map(name).entrySet()) {
                String value = entry.getValue();
                if (value != null) {
                    settings.put(entry.getKey(), value);
                }
            }
            return settings;
        }

        /** Like {@link #map}, but refuses null values. */
        public Map<String, String> values(String name) {
            Map<String, String> values = new LinkedHashMap<>();
            for (Map.Entry<String, @Nullable String> entry : map(name).entrySet()) {
                String value = entry.getValue();
                if (value == null) {
                    throw invalid("'" + name + "." + entry.getKey() + "' must have a value");
                }
                values.put(entry.getKey(), value);
            }
            return values;
        }
    }
}
