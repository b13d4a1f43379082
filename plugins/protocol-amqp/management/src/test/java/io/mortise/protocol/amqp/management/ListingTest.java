// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

class ListingTest {
    private static final List<Map<String, @Nullable Object>> QUEUES =
            List.of(
                    queue("orders.eu", 10, Map.of("x-max-length", 5L)),
                    queue("Orders.us", 9, Map.of()),
                    queue("mail", null, Map.of("x-max-length", 40L)),
                    queue("log[1]", 100, Map.of("x-max-length", "many")));

    private static Map<String, @Nullable Object> queue(
            String name, @Nullable Integer messages, Map<String, Object> arguments) {
        return ManagementJson.object("name", name, "messages", messages, "arguments", arguments);
    }

    private static List<Object> names(Object answer) {
        List<?> items = answer instanceof Map<?, ?> page ? (List<?>) page.get("items") : null;
        List<Object> names = new ArrayList<>();
        for (Object item : items == null ? (List<?>) answer : items) {
            names.add(((Map<?, ?>) item).get("name"));
        }
        return names;
    }

    private static Map<?, ?> page(Map<String, String> query) {
        return (Map<?, ?>) Listing.of(query, QUEUES);
    }

    @Test
    void withoutAQueryAllComeInTheirOrder() {
        assertThat(Listing.of(Map.of(), QUEUES)).isEqualTo(QUEUES);
    }

    @Test
    void sortsByNumbersTextsAndWhatIsWithin() {
        assertThat(names(Listing.of(Map.of("sort", "messages"), QUEUES)))
                .containsExactly("mail", "Orders.us", "orders.eu", "log[1]");
        assertThat(names(Listing.of(Map.of("sort", "name", "sort_reverse", "true"), QUEUES)))
                .containsExactly("orders.eu", "mail", "log[1]", "Orders.us");
        assertThat(names(Listing.of(Map.of("sort", "arguments.x-max-length"), QUEUES)))
                .containsExactly("Orders.us", "orders.eu", "mail", "log[1]");
        assertThat(names(Listing.of(Map.of("sort", "name.no"), QUEUES))).hasSize(4);
    }

    /** Clients choose the types of arguments: pages sorted by one must fit together. */
    @Test
    void valuesOfAllTypesHaveOneOrder() {
        List<Object> values = new ArrayList<>(List.of(true, "a", "-", 9L, 10L, 9.5, "95", "10"));
        Set<Object> orders = new HashSet<>();
        for (long seed = 0; seed < 100; seed++) {
            Collections.shuffle(values, new Random(seed));
            List<Map<String, @Nullable Object>> rows =
                    values.stream().map(it -> ManagementJson.object("v", it)).toList();
            orders.add(Listing.of(Map.of("sort", "v"), rows));
        }
        assertThat(orders).hasSize(1);
    }

    @Test
    void pagesTellWhereTheyAre() {
        Map<?, ?> page = page(Map.of("page", "2", "page_size", "3"));
        assertThat(names(page)).containsExactly("log[1]");
        assertThat(page)
                .isEqualTo(
                        ManagementJson.object(
                                "filtered_count", 4,
                                "item_count", 1,
                                "items", page.get("items"),
                                "page", 2,
                                "page_count", 2,
                                "page_size", 3,
                                "total_count", 4));
        assertThat(page(Map.of("page", "1")).get("page_size")).isEqualTo(100);
        assertThat((Map<?, ?>) Listing.of(Map.of("page", "1"), List.of()))
                .extracting("items")
                .isEqualTo(List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "0, 10, invalid_pagination_parameters",
        "-1, 10, invalid_pagination_parameters",
        "x, 10, invalid_pagination_parameters",
        "99999999999, 10, invalid_pagination_parameters",
        "1, 0, invalid_pagination_parameters",
        "1, 501, invalid_pagination_parameters",
        "1, '', invalid_pagination_parameters",
        "3, 3, page_out_of_range",
        "999999999, 500, page_out_of_range"
    })
    void aPageThatIsNotThereIsAnError(String page, String size, String error) {
        assertThatThrownBy(() -> page(Map.of("page", page, "page_size", size)))
                .isInstanceOfSatisfying(
                        ApiException.class,
                        it -> {
                            assertThat(it.status()).isEqualTo(400);
                            assertThat((Map<?, ?>) it.answer().body())
                                    .extracting("error")
                                    .isEqualTo(error);
                        });
    }

    @Test
    void aNameIsAPartOrAnExpression() {
        Map<?, ?> part = page(Map.of("page", "1", "name", "ORDERS."));
        assertThat(names(part)).containsExactly("orders.eu", "Orders.us");
        assertThat(part).extracting("filtered_count", "total_count").containsExactly(2, 4);
        assertThat(names(page(Map.of("page", "1", "name", "[1]")))).containsExactly("log[1]");
        Map<String, String> regex = Map.of("page", "1", "name", "^o.*s$", "use_regex", "true");
        assertThat(names(page(regex))).containsExactly("Orders.us");
        assertThatThrownBy(() -> page(Map.of("page", "1", "name", "(", "use_regex", "true")))
                .hasMessageContaining("'(' is not a valid regular expression");
    }

    @Test
    void columnsAreThoseThatAreAskedFor() {
        String columns = "name,arguments.x-max-length,absent,messages.no";
        assertThat(Listing.columns(Map.of("columns", columns), QUEUES.getFirst()))
                .isEqualTo(Map.of("name", "orders.eu", "arguments", Map.of("x-max-length", 5L)));
        assertThat(names(page(Map.of("page", "1", "columns", "name")))).hasSize(4);
        Map<String, @Nullable Object> deep =
                ManagementJson.object(
                        "a",
                        ManagementJson.object(
                                "b", ManagementJson.object("c", 1, "d", 2), "e", null));
        assertThat(Listing.columns(Map.of("columns", "a.b.c,a.e"), deep))
                .isEqualTo(
                        ManagementJson.object(
                                "a", ManagementJson.object("b", Map.of("c", 1), "e", null)));
    }
}
