// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.profile;

import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordedMethod;
import jdk.jfr.consumer.RecordedStackTrace;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Adds up stack traces. Not thread-safe. */
final class CallTree {
    private static final int MAX_DEPTH = 128;
    private static final int MAX_NODES = 50_000;
    private static final int HOTTEST_METHODS = 20;

    /** Frames with a smaller share of the total are omitted from the view. */
    private static final double MIN_SHARE = 0.001;

    private static final class Node {
        private final Map<String, Node> children = new TreeMap<>();
        private long value;
    }

    private final Node root = new Node();
    private final Map<String, Long> ownValues = new HashMap<>();
    private int nodeCount;

    void add(@Nullable RecordedStackTrace stack, long value) {
        if (stack == null) {
            return;
        }
        // Hidden methods are the generated adapters of lambdas and method handles.
        List<String> names =
                stack.getFrames().stream()
                        .map(RecordedFrame::getMethod)
                        .filter(it -> it != null && !it.isHidden())
                        .limit(MAX_DEPTH)
                        .map(CallTree::name)
                        .toList();
        if (names.isEmpty()) {
            return;
        }
        ownValues.merge(names.getFirst(), value, Long::sum);
        root.value += value;
        boolean truncated = stack.isTruncated() || names.size() == MAX_DEPTH;
        Node node = truncated ? addCall(root, "(truncated stacks)", value) : root;
        for (String name : names.reversed()) {
            node = addCall(node, name, value);
        }
    }

    /** Returns the callee's node, which is detached if the tree is full. */
    private Node addCall(Node caller, String name, long value) {
        Node callee = caller.children.get(name);
        if (callee == null) {
            callee = new Node();
            if (nodeCount++ < MAX_NODES) {
                caller.children.put(name, callee);
            }
        }
        callee.value += value;
        return callee;
    }

    private static String name(RecordedMethod method) {
        return (method.getType().getName() + "." + method.getName()).intern();
    }

    Profile.View view() {
        return new Profile.View(
                frame("all", root),
                ownValues.entrySet().stream()
                        .map(it -> new Profile.Method(it.getKey(), it.getValue()))
                        .sorted(Comparator.comparingLong(Profile.Method::value).reversed())
                        .limit(HOTTEST_METHODS)
                        .toList());
    }

    private Profile.Frame frame(String name, Node node) {
        return new Profile.Frame(
                name,
                node.value,
                node.children.entrySet().stream()
                        .filter(it -> it.getValue().value >= root.value * MIN_SHARE)
                        .map(it -> frame(it.getKey(), it.getValue()))
                        .toList());
    }
}
