// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.config.UsersFile.NewUser;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Keeps the restrictions that users.yaml may have lost by being cut off. Such a file is usually
 * valid YAML, so only a file that is {@linkplain UsersFile#complete() complete} lifts them.
 *
 * <p>The end of a file may also have been deleted on purpose, so an allowing rule is kept only in
 * place of a shortened version of itself.
 */
final class CutOffGuard {
    private final MetadataImage image;
    private final List<AccessRule> keptRules = new ArrayList<>();
    private final UsersFile guardedFile;

    /**
     * @param removable selects the stored rules that the import removes if the file lacks them
     */
    CutOffGuard(UsersFile file, MetadataImage image, Predicate<AccessRule> removable) {
        this.image = image;
        List<AccessRule> rules = new ArrayList<>(file.rules());
        if (!file.complete()) {
            Set<AccessRule> listed = Set.copyOf(rules);
            List<AccessRule> lost =
                    image.rules().values().stream()
                            .filter(it -> removable.test(it) && !listed.contains(it))
                            .toList();
            lost.stream().filter(it -> it.effect() == Effect.DENY).forEach(keptRules::add);
            if (!rules.isEmpty()) {
                undoWideningOfLastRule(rules, lost);
            }
            if (!file.users().isEmpty()) {
                keepDenialsOfLostGroups(file.users().getLast());
            }
            rules.addAll(keptRules);
        }
        this.guardedFile = new UsersFile(file.users(), rules);
    }

    /** Returns the file to import. */
    UsersFile guardedFile() {
        return guardedFile;
    }

    /** Returns the rules that {@link #guardedFile} has in addition to those of the original. */
    List<AccessRule> keptRules() {
        return List.copyOf(keptRules);
    }

    /** The last entry stands for several rules if its resource is {@code all}. */
    private void undoWideningOfLastRule(List<AccessRule> rules, List<AccessRule> lost) {
        AccessRule last = rules.getLast();
        List<AccessRule> added =
                rules.stream()
                        .filter(it -> it.principal().equals(last.principal()))
                        .filter(it -> it.pattern().equals(last.pattern()))
                        .filter(it -> it.effect() == Effect.ALLOW)
                        .filter(it -> image.rules().find(it.id()) == null)
                        .toList();
        for (AccessRule earlier : lost) {
            List<AccessRule> wider = added.stream().filter(it -> isCutFrom(it, earlier)).toList();
            if (rules.removeAll(wider) && earlier.effect() == Effect.ALLOW) {
                keptRules.add(earlier);
            }
        }
    }

    /** Returns true if a rule differs from an earlier one only by omissions that widen it. */
    private static boolean isCutFrom(AccessRule rule, AccessRule earlier) {
        String start = rule.pattern() + (rule.patternType() == PatternType.PREFIX ? "" : "/");
        boolean samePattern =
                rule.pattern().equals(earlier.pattern())
                        && rule.patternType() == earlier.patternType();
        return rule.tenant().equals(earlier.tenant())
                && rule.principal().equals(earlier.principal())
                && rule.resourceType() == earlier.resourceType()
                && (samePattern || earlier.pattern().startsWith(start))
                && (rule.host().equals(earlier.host()) || rule.host().equals("*"))
                && (rule.operation() == earlier.operation() || rule.operation() == Operation.ALL);
    }

    /** The user gets the denials as its own. Staying in the group would also keep its rights. */
    private void keepDenialsOfLostGroups(NewUser user) {
        var principal = new Principal(user.tenant(), user.name(), false);
        List<String> lostGroups =
                Membership.groups(image, principal).stream()
                        .filter(it -> !user.groups().contains(it))
                        .map(it -> AccessRule.GROUP + it)
                        .toList();
        image.rules().values().stream()
                .filter(it -> it.effect() == Effect.DENY && it.tenant().equals(user.tenant()))
                .filter(it -> lostGroups.contains(it.principal()))
                .forEach(
                        it ->
                                keptRules.add(
                                        AccessRule.of(
                                                it.tenant(),
                                                Effect.DENY,
                                                AccessRule.USER + user.name(),
                                                it.host(),
                                                it.resourceType(),
                                                it.patternType(),
                                                it.pattern(),
                                                it.operation())));
    }
}
