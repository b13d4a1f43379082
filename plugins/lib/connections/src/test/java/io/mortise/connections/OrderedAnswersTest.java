// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

class OrderedAnswersTest {
    @Test
    void anAnswerWaitsForTheEarlierOnes() {
        List<String> sent = new ArrayList<>();
        var answers = new OrderedAnswers<String>(sent::add);
        Consumer<String> first = answers.reserve();
        Consumer<String> second = answers.reserve();
        Consumer<String> third = answers.reserve();

        second.accept("second");
        assertThat(sent).isEmpty();
        first.accept("first");
        assertThat(sent).containsExactly("first", "second");
        assertThat(answers.pending()).isOne();
        third.accept("third");
        assertThat(sent).containsExactly("first", "second", "third");
    }
}
