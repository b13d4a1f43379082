// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import io.mortise.protocol.amqp.codec.BasicProperties;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The bindings of a topic exchange. A binding key is a pattern in which {@code *} matches one word
 * and {@code #} zero or more. All patterns form one trie. Matching advances the set of reachable
 * nodes word by word, so no pattern causes backtracking.
 */
final class TopicBindings implements Bindings {
    private final Node root = new Node("", false);

    @Override
    public void add(Binding binding) {
        Node node = root;
        for (String word : Words.of(binding.routingKey())) {
            node = node.children.computeIfAbsent(word, it -> new Node(it, it.equals("#")));
        }
        node.here.add(binding);
    }

    @Override
    public void remove(Binding binding) {
        remove(root, Words.of(binding.routingKey()), binding);
    }

    private static void remove(Node node, List<String> words, Binding binding) {
        if (words.isEmpty()) {
            node.here.remove(binding);
            return;
        }
        Node child = node.children.get(words.get(0));
        if (child != null) {
            remove(child, words.subList(1, words.size()), binding);
            if (child.here.isEmpty() && child.children.isEmpty()) {
                node.children.remove(child.word);
            }
        }
    }

    @Override
    public void match(String routingKey, BasicProperties properties, Consumer<Binding> matched) {
        Set<Node> reached = new LinkedHashSet<>();
        reach(root, reached);
        for (String word : Words.of(routingKey)) {
            Set<Node> next = new LinkedHashSet<>();
            for (Node node : reached) {
                if (node.anyNumber) {
                    reach(node, next);
                }
                reach(node.children.get(word), next);
                reach(node.children.get("*"), next);
            }
            reached = next;
        }
        for (Node node : reached) {
            node.here.forEach(matched);
        }
    }

    /** Adds a node and the {@code #} nodes that follow it, which can match zero words. */
    private static void reach(@Nullable Node node, Set<Node> reached) {
        Node next = node;
        while (next != null && reached.add(next)) {
            next = next.children.get("#");
        }
    }

    private static final class Node {
        private final String word;
        private final boolean anyNumber;
        private final Map<String, Node> children = new HashMap<>(4);
        private final Set<Binding> here = new LinkedHashSet<>(4);

        Node(String word, boolean anyNumber) {
            this.word = word;
            this.anyNumber = anyNumber;
        }
    }
}
