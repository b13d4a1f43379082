// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import java.util.List;

/** A scalar function that returns NULL if any argument is NULL. */
record StrictFunction(int minArguments, int maxArguments, Evaluator<Arguments> body) {
    /** The values of the arguments of one call. */
    static final class Arguments {
        private final Object[] values;

        private Arguments(Object[] values) {
            this.values = values;
        }

        int size() {
            return values.length;
        }

        Object get(int index) {
            return values[index];
        }

        String text(int index) {
            return Values.text(values[index]);
        }

        double real(int index) {
            return Values.real(values[index]);
        }

        int integer(int index) {
            return Math.clamp(Values.integer(values[index]), Integer.MIN_VALUE, Integer.MAX_VALUE);
        }

        int integerOr(int index, int otherwise) {
            return index < values.length ? integer(index) : otherwise;
        }
    }

    static StrictFunction exactly(int arguments, Evaluator<Arguments> body) {
        return new StrictFunction(arguments, arguments, body);
    }

    <R> Evaluator<R> compile(Term call, List<Evaluator<R>> arguments) {
        Functions.requireArguments(call, minArguments, maxArguments);
        return row -> {
            var values = new Object[arguments.size()];
            for (int i = 0; i < values.length; i++) {
                Object value = arguments.get(i).evaluate(row);
                if (value == null) {
                    return null;
                }
                values[i] = value;
            }
            try {
                return body.evaluate(new Arguments(values));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(call.name() + ": " + e.getMessage(), e);
            }
        };
    }
}
