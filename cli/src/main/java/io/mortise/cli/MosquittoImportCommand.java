// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;

import io.mortise.cli.MosquittoAcl.Rule;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** The command {@code import-mosquitto}. It only adds, so it can be repeated. */
@Command(
        name = "import-mosquitto",
        description = "Adds the users and rules of mosquitto's password and ACL files.")
final class MosquittoImportCommand extends BrokerCommand {
    /** Each request makes the broker compile all rules, so they are sent in batches. */
    private static final int RULES_PER_REQUEST = 500;

    @Option(names = "--passwords", paramLabel = "FILE", description = "The password_file.")
    private @Nullable Path passwordFile;

    @Option(names = "--acl", paramLabel = "FILE", description = "The acl_file.")
    private @Nullable Path aclFile;

    @Option(names = "--dry-run", description = "Only reports the lines that have no equivalent.")
    private boolean dryRun;

    private final Set<String> warnings = new LinkedHashSet<>();

    /** The names in the password file that belong to users of other tenants. */
    private final Set<String> takenNames = new HashSet<>();

    private boolean endedOpenAccess;
    private int faultCount;

    @Override
    void run(ControlClient broker) {
        if (passwordFile == null && aclFile == null) {
            throw CommandFailure.misused("give --passwords, --acl, or both");
        }
        // Both are read first, so that an unreadable file changes nothing.
        String passwords = passwordFile == null ? "" : FileText.read(passwordFile);
        String acl = aclFile == null ? "" : FileText.read(aclFile);
        Set<String> existing = new HashSet<>();
        if (!dryRun) {
            isolateNewTenant(broker);
            broker.get("/users").path("users").forEach(user -> existing.add(text(user, "name")));
        }
        if (passwordFile != null) {
            importUsers(broker, passwordFile, MosquittoPasswords.parse(passwords), existing);
        }
        if (aclFile != null) {
            importRules(broker, aclFile, new MosquittoAcl(acl));
        }
        warnings.forEach(it -> out().println("warning: " + it));
        if (endedOpenAccess) {
            out().println(
                            "Until now everybody could do everything; from now on clients may do"
                                    + " only what a rule allows.");
        }
        if (faultCount > 0) {
            throw CommandFailure.refused("lines that are not imported: " + faultCount);
        }
    }

    /**
     * Creates the tenant if it does not exist. Otherwise the rules for all users, which {@code
     * pattern} lines become, would open it to the users of the default tenant.
     */
    private void isolateNewTenant(ControlClient broker) {
        String tenant = broker.tenant();
        if (tenant == null || tenant.equals("default")) {
            return;
        }
        String path = "/tenants/" + encoded(tenant);
        try {
            if (!broker.get(path).path("isolated").asBoolean()) {
                warnings.add(
                        "tenant '%s' is not isolated, so its rules also apply to users of 'default'. To isolate it: mortise tenant create %s"
                                .formatted(tenant, tenant));
            }
        } catch (CommandFailure refused) {
            // A caller who may not describe the tenant can only import into one that has rules.
            if (refused.status() == HTTP_NOT_FOUND) {
                broker.api().send("PUT", path, ControlClient.MAPPER.createObjectNode());
                out().println("tenant '" + tenant + "' is created");
            } else if (refused.status() != HTTP_FORBIDDEN) {
                throw refused;
            }
        }
    }

    private void importUsers(
            ControlClient broker, Path file, MosquittoPasswords passwords, Set<String> existing) {
        int added = 0;
        int kept = 0;
        for (MosquittoPasswords.User user : passwords.users()) {
            if (existing.contains(user.name())) {
                kept++;
                continue;
            }
            var body = ControlClient.MAPPER.createObjectNode().put("credential", user.credential());
            CommandFailure refusal = send(broker, "PUT", "/users/" + encoded(user.name()), body);
            if (refusal == null) {
                added++;
            } else {
                passwords.faults().put(user.line(), String.valueOf(refusal.getMessage()));
                if (refusal.status() == HTTP_CONFLICT) {
                    takenNames.add(user.name());
                }
            }
        }
        report(file, passwords.faults());
        out().println("users: %d %s, %d existing ones unchanged".formatted(added, outcome(), kept));
    }

    /** Denials come first, because without them the other rules would allow too much. */
    private void importRules(ControlClient broker, Path file, MosquittoAcl acl) {
        Map<Boolean, List<Rule>> byDeny =
                acl.rules().stream().collect(Collectors.partitioningBy(Rule::deny));
        List<Rule> denials = byDeny.getOrDefault(true, List.of());
        int added = acl.lostDenial() ? 0 : add(broker, denials, acl.faults());
        boolean safe = !acl.lostDenial() && added == denials.size();
        if (safe) {
            List<Rule> grants =
                    withoutTakenNames(byDeny.getOrDefault(false, List.of()), acl.faults());
            added += add(broker, grants, acl.faults());
        }
        report(file, acl.faults());
        out().println("rules: " + added + " " + outcome());
        if (!safe) {
            out().println("No rule that allows is imported, because a line that denies is not.");
        }
    }

    /** Omits and reports the rules that would apply to another person of the same name. */
    private List<Rule> withoutTakenNames(List<Rule> rules, Map<Integer, String> faults) {
        List<Rule> kept = new ArrayList<>();
        for (Rule rule : rules) {
            if (takenNames.contains(rule.user())) {
                faults.putIfAbsent(
                        rule.line(),
                        "the name '" + rule.user() + "' belongs to a user of another tenant");
            } else {
                kept.add(rule);
            }
        }
        return kept;
    }

    /** Returns the number of rules that are in force. */
    private int add(ControlClient broker, List<Rule> rules, Map<Integer, String> faults) {
        if (rules.isEmpty()) {
            return 0;
        }
        if (rules.size() <= RULES_PER_REQUEST) {
            CommandFailure refusal = send(broker, "POST", "/rules", json(rules));
            if (refusal == null) {
                return rules.size();
            } else if (rules.size() == 1) {
                faults.putIfAbsent(rules.getFirst().line(), String.valueOf(refusal.getMessage()));
                return 0;
            }
        }
        int half = rules.size() / 2;
        return add(broker, rules.subList(0, half), faults)
                + add(broker, rules.subList(half, rules.size()), faults);
    }

    private static ArrayNode json(List<Rule> rules) {
        ArrayNode list = ControlClient.MAPPER.createArrayNode();
        for (Rule rule : rules) {
            list.addObject()
                    .put("effect", rule.deny() ? "deny" : "allow")
                    .put("principal", "User:" + rule.user())
                    .put("operation", rule.operation())
                    .put("patternType", rule.type())
                    .put("pattern", rule.pattern());
        }
        return list;
    }

    /** Returns the reason if the broker refuses the request, otherwise null. */
    private @Nullable CommandFailure send(
            ControlClient broker, String method, String path, JsonNode body) {
        if (dryRun) {
            return null;
        }
        try {
            JsonNode answer = broker.send(method, path, body);
            endedOpenAccess |= answer.path("first").asBoolean();
            if (answer.hasNonNull("warning")) {
                warnings.add(text(answer, "warning"));
            }
            return null;
        } catch (CommandFailure refused) {
            return refused;
        }
    }

    private String outcome() {
        return dryRun ? "can be imported" : "imported";
    }

    private void report(Path file, SortedMap<Integer, String> faults) {
        faults.forEach((line, why) -> out().println(file + " line " + line + ": " + why));
        faultCount += faults.size();
    }
}
