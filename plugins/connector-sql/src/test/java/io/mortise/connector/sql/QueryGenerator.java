// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates messages, and well-typed expressions on them. In a template, {@code #I} stands for an
 * integer, {@code #N} for any number, {@code #T} for a string, {@code #B} for a boolean, {@code #P}
 * for a position and {@code #C} for a comparison operator.
 */
final class QueryGenerator {
    /** The type of the messages in DuckDB. */
    static final String STRUCTURE =
            """
            {"i": "BIGINT", "big": "BIGINT", "d": "DOUBLE", "mixed": "DOUBLE", "s": "VARCHAR", "名前": "VARCHAR",
             "digits": "VARCHAR", "b": "BOOLEAN", "list": ["BIGINT"], "o": {"j": "BIGINT", "a.b": "VARCHAR"}}\
            """;

    private static final Pattern PLACEHOLDER = Pattern.compile("#([A-Z])");
    private static final String STRINGS =
            "\"\";\"a\";\"A\";\"a/b/c\";\" a b"
                + " \";\"50%\";\"it's\";\"Größe\";\"İı\";\"ΟΔΟΣ\";\"Привет\";\"温度/計\";\"مرحبا\";\"नमस्ते\";\"😀a😀\";\"ｚ\";\"a\\\\\\\"\\n"
                + "\"";

    private static final Map<String, String> LEAVES =
            Map.of(
                    "I",
                    "payload.i;payload.i;payload.o.j;payload.list[#P];array_length(payload.list);#P;CAST(NULL"
                        + " AS BIGINT);TRY_CAST(payload.digits AS BIGINT);CAST(payload.d AS"
                        + " BIGINT);(payload.big % 10)",
                    "N",
                    "payload.d;payload.d;payload.mixed;payload.mixed;#I;2.5e0;1e-1;TRY_CAST(payload.digits"
                        + " AS DOUBLE)",
                    "T",
                    "payload.s;payload.s;payload.名前;payload.o.\"a.b\";payload['s'];'a';'';'/';'😀';'it''s';'\\';'é';CAST(payload.big"
                        + " AS VARCHAR);CAST(payload.d * 1e0 AS VARCHAR)",
                    "B",
                    "payload.b;payload.b;TRUE;FALSE;(payload.big #C"
                            + " 9007199254740993);(payload.i #C"
                            + " payload.mixed);TRY_CAST(payload.digits AS BOOLEAN)",
                    "P",
                    "0;1;1;2;3;7;-1;-2",
                    "R",
                    "'(a)';'(?i)^(a)';'(.)/';'(\\pL+)';'(b*)';'([^a]{2,3})$'",
                    "C",
                    "=;<>;!=;<;<=;>;>=",
                    "L",
                    "'%';'a%';'%a%';'_';'_a_';'%/_';'%_%b%';'gr%E';'пр%';'%\\%';'%!%'"
                            + " ESCAPE '!';payload.s",
                    "G",
                    "payload.b;payload.mixed;payload.s;payload.i %"
                            + " 3;length(payload.名前);payload.big",
                    "X",
                    "payload.i;payload.mixed;payload.mixed * payload.i;payload.big");

    private static final Map<String, String> BRANCHES =
            Map.of(
                    "I",
                            "#I + #I;#I - #I;#I * payload.i;(#I %"
                                + " #I);(#I);-(#I);abs(#I);sign(#N)::BIGINT;length(#T);strpos(#T,"
                                + " #T);coalesce(#I, #I);nullif(#I, #I);greatest(#I, #I);round(#I,"
                                + " -1);CASE #T WHEN #T THEN #I WHEN 'a' THEN #I END;CAST((#B) AS"
                                + " BIGINT)",
                    "N",
                            "#N + #N;#N - #N;#N * #N;#N / #N;(#N %"
                                + " #N);(#N);#I;abs(#N);floor(#N);ceil(#N);round(#N);round(payload.d,"
                                + " #P);sqrt(abs(#N));power(payload.mixed, 2);least(#N, #N,"
                                + " #N);coalesce(#N, #N);CASE WHEN #B THEN #N ELSE #N END;CAST(#I"
                                + " AS DOUBLE)",
                    "T",
                            "regexp_extract(#T, #R, 1);regexp_replace(#T, #R,"
                                + " '<\\1>');regexp_replace(#T, #R, '-', 'g');string_split(#T,"
                                + " '/')[#P];#T || #T;#T ||"
                                + " (#I);lower(#T);upper(#T);trim(#T);ltrim(#T);rtrim(#T);substring(#T,"
                                + " #P);substring(#T, abs(#P), abs(#P));left(#T, #P);right(#T,"
                                + " #P);replace(#T, #T, #T);split_part(#T, #T, #P);concat(#T, #I,"
                                + " (#B));coalesce(#T, #T);nullif(#T, #T);greatest(#T, #T);CASE"
                                + " WHEN #B THEN #T END",
                    "B",
                            "regexp_matches(#T, #R);#B AND #B;#B OR #B;#B OR #B AND #B;NOT (#B);NOT"
                                + " #N #C #N;(#B);#N #C #N;#I #C #N;#T #C #T;(#B) #C (#B);#N IS"
                                + " NULL;#T IS NOT NULL;(#B) IS TRUE;(#B) IS NOT FALSE;#N IS"
                                + " DISTINCT FROM #N;#T IS NOT DISTINCT FROM #T;#N BETWEEN #N AND"
                                + " #N;#T NOT BETWEEN #T AND #T;#I IN (#I, #N, 1);#T NOT IN (#T,"
                                + " 'a');#I NOT IN (1, NULL);#T LIKE #L;#T NOT LIKE #L;#T ILIKE"
                                + " #L;contains(#T, #T);starts_with(#T, #T);ends_with(#T, #T)");

    private final Random random;

    QueryGenerator(Random random) {
        this.random = random;
    }

    /** Replaces the placeholders of a template by expressions of at most the given depth. */
    String expand(String template, int depth) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(
                        placeholder -> {
                            String type = placeholder.group(1);
                            boolean leaf =
                                    depth <= 0
                                            || !BRANCHES.containsKey(type)
                                            || random.nextInt(6) == 0;
                            return Matcher.quoteReplacement(
                                    expand(
                                            pick(
                                                    requireNonNull(
                                                            (leaf ? LEAVES : BRANCHES).get(type))),
                                            depth - 1));
                        });
    }

    String message() {
        var fields = new StringJoiner(",", "{", "}");
        field(fields, "i", Integer.toString(random.nextInt(-5, 16)));
        field(
                fields,
                "big",
                "9007199254740992;9007199254740993;9223372036854775807;-9223372036854775807;3");
        field(fields, "d", "0.0;0.5;-2.5;1.005;1e-5;12345.678;" + random.nextGaussian() * 20);
        field(fields, "mixed", "0;1;1.0;2;2.5;-3;-3.0;0.25;1e1;10");
        field(fields, "s", STRINGS);
        field(fields, "名前", STRINGS);
        field(fields, "digits", "\"1\";\"0\";\" 12 \";\"-2.5\";\"1e2\";\"x\";\"\";\"TRUE\";\"no\"");
        field(fields, "b", "true;false");
        field(fields, "list", "[];[4];[1,null,-3]");
        field(fields, "o", "{};{\"j\":2};{\"j\":-7,\"a.b\":" + pick(STRINGS) + "}");
        return fields.toString();
    }

    private void field(StringJoiner fields, String name, String choices) {
        int chance = random.nextInt(12);
        if (chance > 0) {
            fields.add("\"" + name + "\":" + (chance == 1 ? "null" : pick(choices)));
        }
    }

    private String pick(String choices) {
        String[] each = choices.split(";", -1);
        return each[random.nextInt(each.length)];
    }
}
