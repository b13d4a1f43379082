// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Test classes that share one JVM. The division depends only on the source tree, so a class has the
 * same neighbours in every run.
 *
 * @param area the module or package that was divided into this group and others
 * @param seconds the expected duration of the JVM's start and of the system tests
 */
record TestGroup(
        String name, String area, List<TestClass> classes, boolean startsCluster, int seconds) {
    private static final String CLUSTERS = "clusters";
    private static final int JVM_START_SECONDS = 2;

    // These limit the duration of one job, so that all processors have work until the end.
    private static final int MAX_BROKER_TESTS = 15;
    private static final int MAX_CLUSTER_TESTS = 3;

    private static final Set<String> MODULES_WITH_LONG_MODEL_TESTS =
            Set.of("simulation", "plugins/storage-segment");

    /**
     * Groups by module, and the tests of the assembled broker by package unless they start a
     * cluster. Returns the groups in the order in which they should start: those with clusters,
     * which few can run at once, and then the long ones first.
     */
    static List<TestGroup> divide(List<TestClass> tests, TestCosts costs) {
        List<TestGroup> groups = new ArrayList<>();
        tests.stream()
                .collect(groupingBy(TestGroup::areaOf, LinkedHashMap::new, toList()))
                .forEach((area, classes) -> groups.addAll(split(area, classes, costs)));
        groups.sort(
                comparing(TestGroup::startsCluster)
                        .thenComparingInt(TestGroup::seconds)
                        .thenComparingInt(TestGroup::rank)
                        .reversed());
        return groups;
    }

    private static List<TestGroup> split(String area, List<TestClass> all, TestCosts costs) {
        int maxSize = area.equals(CLUSTERS) ? MAX_CLUSTER_TESTS : MAX_BROKER_TESTS;
        int parts = isBrokerTest(all.getFirst()) ? Math.ceilDiv(all.size(), maxSize) : 1;
        List<TestGroup> groups = new ArrayList<>();
        for (int part = 0; part < parts; part++) {
            List<TestClass> classes =
                    IntStream.iterate(part, i -> i < all.size(), i -> i + parts)
                            .mapToObj(all::get)
                            .toList();
            groups.add(
                    new TestGroup(
                            parts == 1 ? area : area + "-" + (part + 1),
                            area,
                            classes,
                            classes.stream().anyMatch(TestClass::startsCluster),
                            JVM_START_SECONDS + classes.stream().mapToInt(costs::seconds).sum()));
        }
        return groups;
    }

    private static String areaOf(TestClass test) {
        if (!isBrokerTest(test)) {
            return test.module().name().replace("plugins/", "").replace('/', '-');
        }
        return test.startsCluster() ? CLUSTERS : test.packageName().replace("io.mortise.", "");
    }

    private static boolean isBrokerTest(TestClass test) {
        return test.module().name().equals(Selection.BROKER_TESTS);
    }

    /** Ranks default tests by their likely duration: seeded models, then brokers, then size. */
    private int rank() {
        TestClass first = classes.getFirst();
        if (MODULES_WITH_LONG_MODEL_TESTS.contains(first.module().name())) {
            return 2_000;
        }
        return isBrokerTest(first) ? 1_000 + classes.size() : classes.size();
    }
}
