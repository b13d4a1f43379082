// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.spi.RefusedException;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;

/**
 * The result for one item of a request to a {@code validate} route. Such a route changes nothing,
 * and reports each item's errors by field. It is a route of its own, and not a parameter, so that
 * an older broker refuses the request instead of making the change.
 */
public final class Validation {
    private final Map<String, Object> result = new LinkedHashMap<>();
    private final List<Map<String, String>> errors = new ArrayList<>();

    private Validation() {
        result.put("errors", errors);
    }

    /** Checks each item of a request's body, and returns the response body. */
    public static Object ofEach(
            List<AdminCall.Body> items,
            int maxItems,
            BiConsumer<AdminCall.Body, Validation> checks) {
        if (items.size() > maxItems) {
            throw AdminCall.invalid("one request can validate at most " + maxItems + " items");
        }
        List<Object> results = new ArrayList<>();
        for (AdminCall.Body item : items) {
            var validation = new Validation();
            validation.check("", () -> checks.accept(item, validation));
            results.add(validation.result);
        }
        return Map.of("results", results);
    }

    /**
     * Runs a check, and records its refusal as an error.
     *
     * @param field the item's member, or an empty string for the whole item
     */
    public void check(String field, Runnable check) {
        try {
            check.run();
        } catch (RefusedException refused) {
            refuse(field, refused.refusal().message());
        } catch (CompletionException failed) {
            if (!(failed.getCause() instanceof RefusedException refused)) {
                throw failed;
            }
            refuse(field, refused.refusal().message());
        }
    }

    public void refuse(String field, String message) {
        errors.add(Map.of("field", field, "message", message));
    }

    public boolean isValid() {
        return errors.isEmpty();
    }

    /** Adds a member to the result. */
    public void put(String member, Object value) {
        result.put(member, value);
    }
}
