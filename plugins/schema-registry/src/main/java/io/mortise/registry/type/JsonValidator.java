// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.type;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.re2j.PatternSyntaxException;
import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.regex.RegularExpression;

import io.mortise.mapping.RegexSize;
import io.mortise.schemas.FormatJson;
import io.mortise.schemas.JsonSchemas;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Validates values against a JSON Schema with limited work, because it runs on event loops. A few
 * references can describe billions of steps, and a backtracking pattern can run for years.
 */
final class JsonValidator implements ValueReader {
    /** A step is the evaluation of one keyword. */
    private static final int MIN_STEPS = 100_000;

    /** The product of a pattern's size and a text's length that counts as one step. */
    private static final int PATTERN_WORK_PER_STEP = 16;

    /** Some keywords read a whole value in one step, so the time is limited too. */
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int STEPS_PER_CLOCK_READING = 64;
    private static final int CHARACTERS_PER_CHARGE = 16;

    /** Arithmetic on numbers with far larger exponents takes minutes. */
    private static final int MAX_SCALE = 1_000;

    /** Matches an escape, and captures the digits of ECMAScript's form for a character. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|.)");

    private static final ScopedValue<Run> RUN = ScopedValue.newInstance();

    private final Schema schema;
    private final ExecutionConfig config;
    private final LongSupplier nanoTime;

    JsonValidator(JsonSchema source, LongSupplier nanoTime) {
        requireModerateNumbers(source.root());
        source.references().values().forEach(it -> requireModerateNumbers(Json.read(it)));
        this.schema =
                JsonSchemas.compile(
                        source.root(),
                        source.references(),
                        Subschema.draftOf(source.root()),
                        JsonValidator::compile);
        this.config =
                ExecutionConfig.builder(schema.createExecutionContext().getExecutionConfig())
                        .failFast(true)
                        .locale(Locale.ROOT)
                        .build();
        this.nanoTime = nanoTime;
    }

    private static RegularExpression compile(String regex) {
        String translated =
                ESCAPE.matcher(regex).replaceAll(it -> it.group(1) == null ? "$0" : "\\\\x{$1}");
        int size = RegexSize.checked(translated);
        com.google.re2j.Pattern pattern;
        try {
            pattern = com.google.re2j.Pattern.compile(translated);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "a pattern is not valid RE2, which has no lookaround or backreferences: "
                            + regex,
                    e);
        }
        return text -> {
            Run run = RUN.get();
            run.charge((long) size * text.length() / PATTERN_WORK_PER_STEP);
            return pattern.matcher(new TimedText(text, run)).find();
        };
    }

    /** Ends a match at the deadline of its validation. */
    private record TimedText(String text, Run run) implements CharSequence {
        @Override
        public char charAt(int index) {
            if (index % CHARACTERS_PER_CHARGE == CHARACTERS_PER_CHARGE - 1) {
                run.charge(0);
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }

    private static void requireModerateNumbers(JsonNode node) {
        if (node.isBigDecimal() && Math.abs((long) node.decimalValue().scale()) > MAX_SCALE) {
            throw new IllegalArgumentException("a number has more than " + MAX_SCALE + " digits");
        }
        node.forEach(JsonValidator::requireModerateNumbers);
    }

    @Override
    public byte[] toJson(ByteBuffer bytes) {
        byte[] json = new byte[bytes.remaining()];
        bytes.get(json);
        return json;
    }

    @Override
    public void check(ByteBuffer bytes, LongConsumer steps) {
        byte[] json = toJson(bytes);
        JsonNode value = FormatJson.read(json);
        requireModerateNumbers(value);
        long maxSteps = MIN_STEPS + (long) STEPS_PER_BYTE * json.length;
        var run = new Run(maxSteps);
        List<Error> faults;
        try {
            faults =
                    ScopedValue.where(RUN, run)
                            .call(() -> schema.validate(run, value, OutputFormat.DEFAULT));
        } finally {
            steps.accept(maxSteps - run.stepsLeft);
        }
        run.charge(0); // The library's format checks swallow exceptions.
        if (!faults.isEmpty()) {
            Error fault = faults.getFirst();
            String where = fault.getInstanceLocation().toString();
            throw new IllegalArgumentException(
                    fault.getMessage() + (where.isEmpty() ? "" : " at " + where));
        }
    }

    /** One validation. The library calls these methods for each keyword and each error. */
    private final class Run extends ExecutionContext {
        private long lastReadingNanos = nanoTime.getAsLong();
        private long spentNanos;
        private long longestIntervalNanos;
        private long stepsLeft;
        private int calls;

        Run(long steps) {
            super(config);
            this.stepsLeft = steps;
        }

        @Override
        public void evaluationPathAddLast(String keyword) {
            charge(1);
            super.evaluationPathAddLast(keyword);
        }

        @Override
        public void addError(Error error) {
            charge(1);
            super.addError(error);
        }

        void charge(long steps) {
            stepsLeft -= steps;
            if (stepsLeft < 0 || (++calls % STEPS_PER_CLOCK_READING == 0 && isOutOfTime())) {
                stepsLeft = -1;
                throw new IllegalArgumentException(
                        "its check takes too long. Simplify the schema, or set value.schema.check"
                                + " to id");
            }
        }

        /** Omits the longest interval, so that a pause of the process refuses no valid value. */
        private boolean isOutOfTime() {
            long interval = nanoTime.getAsLong() - lastReadingNanos;
            lastReadingNanos += interval;
            spentNanos += interval;
            longestIntervalNanos = Math.max(longestIntervalNanos, interval);
            return spentNanos - longestIntervalNanos > MAX_NANOS;
        }
    }
}
