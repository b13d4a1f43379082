// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.feed;

import io.mortise.kernel.delivery.feed.BacklogMerge.Input;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;

/**
 * A binary heap of the inputs of a {@link BacklogMerge}, lowest bound first. Each input knows its
 * index, so it can be moved or removed in logarithmic time. Not thread-safe.
 */
final class InputHeap {
    private static final int SHRINK_FACTOR = 16;

    private final ArrayList<Input> inputs = new ArrayList<>(0);
    private int peakSize;

    int size() {
        return inputs.size();
    }

    @Nullable Input first() {
        return inputs.isEmpty() ? null : inputs.getFirst();
    }

    @Nullable Input second() {
        return inputs.size() < 2 ? null : inputs.get(lowerChild(0));
    }

    void add(Input input) {
        input.index = inputs.size();
        inputs.add(input);
        peakSize = Math.max(peakSize, inputs.size());
        update(input);
    }

    void remove(Input input) {
        Input last = inputs.removeLast();
        if (input.index < inputs.size()) {
            place(last, input.index);
            update(last);
        }
        if (inputs.size() < peakSize / SHRINK_FACTOR) {
            inputs.trimToSize();
            peakSize = inputs.size();
        }
    }

    /** Restores the order after an input's bound has changed. */
    void update(Input input) {
        int index = input.index;
        while (index > 0 && precedes(input, inputs.get((index - 1) / 2))) {
            place(inputs.get((index - 1) / 2), index);
            index = (index - 1) / 2;
        }
        while (2 * index + 1 < inputs.size()) {
            int child = lowerChild(index);
            if (!precedes(inputs.get(child), input)) {
                break;
            }
            place(inputs.get(child), index);
            index = child;
        }
        place(input, index);
    }

    private int lowerChild(int index) {
        int left = 2 * index + 1;
        return left + 1 < inputs.size() && precedes(inputs.get(left + 1), inputs.get(left))
                ? left + 1
                : left;
    }

    private void place(Input input, int index) {
        inputs.set(index, input);
        input.index = index;
    }

    private static boolean precedes(Input a, Input b) {
        return a.bound() == b.bound() ? a.winsTies() && !b.winsTies() : a.bound() < b.bound();
    }
}
