// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.selector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.queue.Selector;
import io.mortise.spi.record.Header;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Random;

class SelectorTest {
    private static final List<Header> HEADERS =
            List.of(
                    header("type", "car"),
                    header("type", "bicycle"),
                    header("weight", "2500"),
                    header("price", "19.5"),
                    header("code", "007"),
                    header("id", "9007199254740993"),
                    header("new", "true"),
                    header("old", "False"),
                    header("owner", "O'Neill"),
                    header("share", "50%"),
                    header("empty", ""),
                    header("content-type", "text/plain"),
                    header("a.b", "dotted"),
                    header("city", "Z\u00fcrich \ud83d\ude00"));

    private static Header header(String name, String value) {
        return new Header(name, value.getBytes(UTF_8));
    }

    private static boolean selects(String text) {
        return new CompiledSelector(new Selector(text)).selects(HEADERS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "type = 'car'",
                "TYPE IS NULL", // names are told apart by case, keywords are not
                "type is not null and NoT type = 'bicycle'",
                "type <> 'bicycle'",
                "weight = 2500",
                "weight = 2500.0",
                "weight = 25e2",
                "weight > 2499 AND weight >= 2500 AND weight < 2501 AND weight <= 2500",
                "weight * 2 - 1000 = 4e3",
                "weight / 1000 = 2", // as whole numbers, like Java
                "weight / 1000. = 2.5",
                "-weight = -2500",
                "- - weight = + 2500",
                "2 + 3 * 4 = 14",
                "(2 + 3) * 4 = 20",
                "10 - 3 - 2 = 5",
                "price = 19.5 AND price BETWEEN 19 AND 20",
                "weight NOT BETWEEN 1 AND 2",
                "code = '007' AND code = 7 AND code <> '7'",
                "id = 9007199254740993 AND id <> 9007199254740992",
                "id < 9223372036854775807 AND -id > -9223372036854775808",
                "id < 99999999999999999999",
                "id + 0 <> 9007199254740992",
                "new",
                "NOT old",
                "new = TRUE AND old = false AND new <> old",
                "(weight > 1) = true",
                "weight = id OR weight <> id",
                "owner = 'O''Neill'",
                "type IN ('plane', 'car')",
                "type NOT IN ('plane', 'ship')",
                "weight IN (1, 2500)",
                "type LIKE 'c%' AND type LIKE '_ar' AND type LIKE '%' AND type LIKE 'car'",
                "type NOT LIKE 'c' AND type NOT LIKE '_' AND type NOT LIKE 'car_'",
                "type LIKE '%a%r%' AND type NOT LIKE '%a%a%'",
                "share LIKE '50!%' ESCAPE '!' AND share NOT LIKE '5!%' ESCAPE '!'",
                "empty = '' AND empty LIKE '' AND empty LIKE '%' AND empty IS NOT NULL",
                "\"content-type\" = 'text/plain' AND a.b = 'dotted'",
                "city LIKE 'Z_rich _'",
                "FALSE OR TRUE AND TRUE",
                "NOT FALSE = FALSE OR TRUE",
                "absent IS NULL AND \"ab\"\"sent\" IS NULL",
                "absent = 1 OR type = 'car'",
                "\n type\t=\r'car' ",
            })
    void selects_(String text) {
        assertThat(selects(text)).as(text).isTrue();
    }

    /** What nobody knows is not selected, nor is its opposite. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "absent = 1",
                "absent <> 1",
                "absent = 'x'",
                "absent + 1 > 0",
                "absent",
                "absent LIKE '%'",
                "absent IN ('x')",
                "absent BETWEEN 1 AND 2",
                "absent = type",
                "type > 1",
                "type",
                "type = TRUE",
                "weight / 0 = 1",
                "price / 0 = 1",
                "empty = 0",
                "absent = 1 AND type = 'car'",
                "absent = 1 OR type = 'plane'",
                "(absent = 1) = (absent = 1)",
            })
    void unknownIsNotSelectedEitherWay(String text) {
        assertThat(selects(text)).as(text).isFalse();
        assertThat(selects("NOT (" + text + ")")).as("NOT " + text).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "type =                 | 7 | expected a value, found the end",
                "type == 'a'            | 7 | expected a value, found '='",
                "type = 'a              | 8 | the opening quote ' is not closed",
                "type 'a'               | 6 | expected the end, found a text",
                "5                      | 1 | expected a condition, found a number",
                "'a'                    | 1 | expected a condition, found a text",
                "a + 1                  | 1 | expected a condition, found a number",
                "a AND 5                | 7 | expected a condition, found a number",
                "5 OR a                 | 1 | expected a condition, found a number",
                "NOT 'a'                | 5 | expected a condition, found a text",
                "a = 1 + 'x'            | 9 | expected a number, found a text",
                "a = 'x' * 2            | 5 | expected a number, found a text",
                "a = -'x'               | 6 | expected a number, found a text",
                "a < 'x'                | 5 | only numbers can be compared by order, found a text",
                "a > TRUE               | 5 | only numbers can be compared by order, found a"
                        + " condition",
                "1 = 'x'                | 5 | a number cannot be compared with a text",
                "a BETWEEN 'x' AND 'y'  | 11| expected a number, found a text",
                "a BETWEEN 1 OR 2       | 13| expected AND, found 'OR'",
                "a IN 'x'               | 6 | expected (, found a text",
                "a IN ()                | 7 | expected a value, found ')'",
                "a IN ('x' 'y')         | 11| expected ), found a text",
                "1 IN (1)               | 1 | expected a header, found a number",
                "a LIKE b               | 8 | expected a text, found 'b'",
                "a LIKE 'x' ESCAPE 'yz' | 19| ESCAPE must be exactly one character",
                "a LIKE 'x!' ESCAPE '!' | 8 | the pattern ends with the escape character",
                "a IS 5                 | 6 | expected NULL, found '5'",
                "a NOT = 5              | 7 | expected BETWEEN, IN or LIKE, found '='",
                "a = 1 b                | 7 | expected the end, found 'b'",
                "(a = 1                 | 7 | expected ), found the end",
                "a = 1)                 | 6 | expected the end, found ')'",
                "a = 12abc              | 5 | a number is directly followed by 'a'",
                "a = 1.2.3              | 5 | a number is directly followed by '.'",
                "a = 1e                 | 5 | expected a value, found '1e'",
                "a = #                  | 5 | unexpected '#'",
                "a = b = c              | 7 | expected the end, found '='",
            })
    void saysWhatIsWrongAndWhere(String text, int character, String fault) {
        assertThatThrownBy(() -> selects(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("selector, character " + character + ": " + fault);
    }

    @Test
    void nestsAHundredLevelsAndJoinsAnyNumber() {
        assertThat(selects("(".repeat(99) + "new" + ")".repeat(99))).isTrue();
        assertThat(selects("new" + " AND new".repeat(8_000))).isTrue();
        assertThat(selects("0" + "+1".repeat(30_000) + " = 30000")).isTrue();
        for (String deep : List.of("(", "NOT ", "- ", "+", "-(", "NOT (", "(a = ", "a = (")) {
            assertThatThrownBy(() -> selects(deep.repeat(65_000 / deep.length())))
                    .as(deep)
                    .hasMessageContaining("more than 100 levels");
        }
    }

    /** Whatever somebody writes is read, or is refused in words. */
    @Test
    void nothingButAnErrorComesOfNonsense() {
        String[] words = {
            "a", "b.c", "\"d e\"", "'x'", "'%_'", "''", "1", "2.5", "1e999", ".5", "=", "<>", "<",
            "<=", ">", ">=", "+", "-", "*", "/", "(", ")", "(", ")", ",", "AND", "OR", "NOT",
            "BETWEEN", "IN", "LIKE", "ESCAPE", "IS", "NULL", "TRUE", "FALSE", "'", "\"", "\u0001",
            "\ud83d", "#", "weight", "type", "new",
        };
        int read = 0;
        for (int seed = 0; seed < 200_000; seed++) {
            Random random = new Random(seed);
            StringBuilder text = new StringBuilder("a");
            for (int i = random.nextInt(12); i >= 0; i--) {
                text.append(' ').append(words[random.nextInt(words.length)]);
            }
            try {
                selects(text.toString());
                read++;
            } catch (IllegalArgumentException refused) {
                assertThat(refused)
                        .as("seed " + seed)
                        .hasMessageStartingWith("selector, character");
            } catch (RuntimeException | Error e) {
                throw new AssertionError("seed " + seed + ": " + text, e);
            }
        }
        assertThat(read).isGreaterThan(500);
    }
}
