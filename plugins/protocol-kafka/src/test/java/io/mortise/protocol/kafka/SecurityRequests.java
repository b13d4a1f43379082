// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka;

import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

import java.util.List;
import java.util.Map;

/** Requests about the user {@code other} that every version of their API can carry. */
final class SecurityRequests {
    private static final String USER = "other";
    private static final AclBinding ACL =
            new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
                    new AccessControlEntry(
                            "User:" + USER, "*", AclOperation.READ, AclPermissionType.ALLOW));

    private SecurityRequests() {}

    static ApiMessage describeAcls() {
        return new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build().data();
    }

    static ApiMessage createAcl() {
        return new CreateAclsRequestData()
                .setCreations(List.of(CreateAclsRequest.aclCreation(ACL)));
    }

    static ApiMessage deleteAcls() {
        return new DeleteAclsRequestData()
                .setFilters(List.of(DeleteAclsRequest.deleteAclsFilter(ACL.toFilter())));
    }

    static ApiMessage alterQuota() {
        var quota =
                new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, USER)),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)));
        return new AlterClientQuotasRequest.Builder(List.of(quota), false).build().data();
    }

    static ApiMessage deleteCredential() {
        var deletion =
                new ScramCredentialDeletion()
                        .setName(USER)
                        .setMechanism(ScramMechanism.SCRAM_SHA_256.type());
        return new AlterUserScramCredentialsRequestData().setDeletions(List.of(deletion));
    }
}
