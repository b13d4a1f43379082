# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# The systems whose tests use no real server, each with its emulator, for docs/reference/systems.md.
Amazon Data Firehose: moto 5.1
Amazon DynamoDB: moto 5.1
Amazon EventBridge: moto 5.1
Amazon Kinesis: moto 5.1
Amazon SQS: moto 5.1
Azure Blob Storage: Azurite 3.37
HL7 FHIR servers: the in-memory server of HAPI FHIR 9.0
