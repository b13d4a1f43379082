// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.mapping;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;

import java.io.IOException;

/** Keeps the sign of -0.0 in a tree whose other fractions are BigDecimals. */
public final class SignedZeroParser extends JsonParserDelegate {
    public SignedZeroParser(JsonParser parser) {
        super(parser);
    }

    /** Jackson calls this method to find the numbers that only a double can hold. */
    @Override
    public boolean isNaN() throws IOException {
        return isNegativeZero() || super.isNaN();
    }

    @Override
    public double getDoubleValue() throws IOException {
        return isNegativeZero() ? -0.0 : super.getDoubleValue();
    }

    private boolean isNegativeZero() throws IOException {
        return hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                && getTextCharacters()[getTextOffset()] == '-'
                && getDecimalValue().signum() == 0;
    }
}
