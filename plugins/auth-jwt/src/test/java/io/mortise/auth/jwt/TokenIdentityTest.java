// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jwt.JWTClaimsSet;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.UserStore;
import io.mortise.spi.security.UserStore.StoredUser;
import io.mortise.spi.testing.MemoryAccessControl;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.text.ParseException;

/** The tenant and the groups that a token's claims give. */
class TokenIdentityTest {
    private final UserStore users = new MemoryAccessControl().users();

    private Admission admit(@Nullable String tenantClaim, @Nullable String groupsClaim, String json)
            throws ParseException {
        return new TokenIdentity(tenantClaim, groupsClaim, users)
                .admission(JWTClaimsSet.parse(json.replace('\'', '"')), "ann", 1);
    }

    @Test
    void groupsAreAListOrOneTextAtANameOrAPath() throws Exception {
        assertThat(admit(null, "g", "{'g': ['a', 'b c']}").groups()).containsOnly("a", "b c");
        assertThat(admit(null, "g", "{'g': 'a b'}").groups()).containsOnly("a b");
        assertThat(admit(null, "realm.roles", "{'realm': {'roles': ['a']}}").groups())
                .containsOnly("a");
        assertThat(admit(null, "id.example/g", "{'id.example/g': ['a']}").groups())
                .containsOnly("a");
        assertThat(admit(null, "realm.roles", "{'realm': 1}").groups()).isEmpty();
        assertThat(admit(null, null, "{'groups': ['a']}").groups()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"7", "['a', 7]", "['a', null]", "{'a': 'b'}", "['']", "['*']"})
    void unreadableGroupsAreRefused(String value) {
        assertThatThrownBy(() -> admit(null, "g", "{'g': " + value + "}"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{}", "{'org': 7}", "{'org': ['acme']}", "{'org': ''}", "{'org': 'a/b'}"})
    void aTokenWithoutAValidTenantIsRefused(String claims) {
        assertThatThrownBy(() -> admit("org", null, claims))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aStoredUserStaysInItsTenant() throws Exception {
        assertThat(admit("org", null, "{'org': 'acme'}").principal().tenant().name())
                .isEqualTo("acme");

        users.put(new StoredUser(TenantId.DEFAULT, "ann", "x")).toCompletableFuture().join();

        assertThatThrownBy(() -> admit("org", null, "{'org': 'acme'}"))
                .hasMessageContaining("another tenant");
    }
}
