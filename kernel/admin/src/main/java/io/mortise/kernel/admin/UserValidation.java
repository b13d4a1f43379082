// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.config.Role;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.kernel.security.MetadataUsers;
import io.mortise.kernel.security.SecretComparison;
import io.mortise.kernel.security.SecretComparison.Match;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore;
import io.mortise.spi.security.UserStore.StoredUser;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * {@code POST /users/validate}: checks that users can be stored as given, and tells which of their
 * secrets would change. That needs the right to alter the user, which allows replacing them.
 */
final class UserValidation implements AdminHandler {
    /** Each password takes as long to compare as a login. */
    private static final int MAX_USERS = 16;

    private static final String SIGNING_SECRET = "signingSecret";

    private final UserStore users;
    private final BrokerSecurity security;

    UserValidation(UserStore users, BrokerSecurity security) {
        this.users = users;
        this.security = security;
    }

    @Override
    public Object handle(AdminCall call) {
        call.tenant(); // An invalid tenant is an error of the request, and not of each user.
        return Validation.ofEach(
                call.bodies("name", "password", "credential", SIGNING_SECRET, "role", "groups"),
                MAX_USERS,
                (body, result) -> check(call, body, result));
    }

    private void check(AdminCall call, AdminCall.Body body, Validation result) {
        String name = body.text("name");
        StoredUser user = users.find(call.tenant(), name);
        call.require(user == null ? Operation.CREATE : Operation.ALTER, ResourceType.USER, name);
        var delegation = new Delegation(call, security);
        delegation.checkUser(call.tenant(), name);
        if (user == null) {
            result.check("name", () -> checkNew(call, name, body));
        }
        if (body.has("credential")) {
            result.check("credential", () -> checkCredential(call, name, body));
        }
        result.check(SIGNING_SECRET, () -> SecurityRoutes.givenSigningSecret(body));
        if (result.isValid()) {
            result.check(
                    SIGNING_SECRET, () -> SigningSecretCheck.check(security, name, body, user));
        }
        if (!body.texts("groups").isEmpty()) {
            result.check(
                    "groups",
                    () -> {
                        call.require(Operation.ALTER, ResourceType.USER, name);
                        delegation.checkGroups(
                                call.tenant(),
                                name,
                                security.memberships().check(body.texts("groups")));
                    });
        }
        result.check(
                "role",
                () -> {
                    Role role = SecurityRoutes.role(call, body, name, delegation);
                    result.put(
                            "roleRules",
                            role == null
                                    ? List.of()
                                    : role.rules(call.tenant(), name).stream()
                                            .map(AccessRule::id)
                                            .toList());
                });
        if (result.isValid()) {
            compare(
                    body,
                    user == null
                            ? StoredCredential.NONE
                            : StoredCredential.parse(user.credential()),
                    user == null,
                    result);
        }
    }

    private void checkNew(AdminCall call, String name, AdminCall.Body body) {
        SecurityRoutes.checkNewName(call, name);
        MetadataUsers.check(name, "");
        if (users.find(name) != null) {
            throw MetadataUsers.nameIsTaken(name);
        }
        if (Stream.of("password", "credential", SIGNING_SECRET).noneMatch(body::has)) {
            throw AdminCall.invalid("there is no user '" + name + "'; a new one needs a password");
        }
    }

    private static void checkCredential(AdminCall call, String name, AdminCall.Body body) {
        SecurityRoutes.checkMayStoreCredential(call);
        if (body.has("password")) {
            throw AdminCall.invalid("give 'password' or 'credential', not both");
        }
        MetadataUsers.check(name, body.text("credential"));
    }

    private void compare(
            AdminCall.Body body, StoredCredential stored, boolean isNew, Validation result) {
        List<String> changed = new ArrayList<>();
        if (body.has("password")
                && SecretComparison.ofPassword(security, body.text("password"), stored)
                        != Match.SAME) {
            changed.add("password");
        }
        if (body.has("credential")) {
            StoredCredential given =
                    stored.withPasswordOf(StoredCredential.parse(body.text("credential")));
            Match match = SecretComparison.ofCredential(given, stored);
            if (isNew || match == Match.DIFFERENT) {
                changed.add("credential");
            } else if (match == Match.UNKNOWN) {
                result.put(
                        "warning",
                        "the credential of user '%s' cannot be compared with the stored SCRAM keys, which stay; give a password to replace them"
                                .formatted(body.text("name")));
            }
        }
        if (body.has(SIGNING_SECRET) && !body.text(SIGNING_SECRET).equals(stored.signingSecret())) {
            changed.add(SIGNING_SECRET);
        }
        result.put("changedSecrets", changed);
    }
}
