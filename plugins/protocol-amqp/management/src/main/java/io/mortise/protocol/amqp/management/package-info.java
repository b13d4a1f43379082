// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * RabbitMQ's HTTP management API, as used by its command line tool, exporters and Terraform
 * providers. Changes to exchanges, queues and messages go through the same handlers as the methods
 * of AMQP clients.
 *
 * <p>The API is a listener of this plugin, not a separate plugin, because plugins cannot access
 * each other and this plugin owns the exchanges and connections. Bypassing the handlers would
 * duplicate their checks and reply texts. A definitions import acts as an unrestricted client,
 * because RabbitMQ requires no further permissions of an administrator. The HTTP server is not
 * shared with admin-http: its roughly sixty lines would have to be in the SPI or in a library that
 * each bundle embeds.
 */
@NullMarked
package io.mortise.protocol.amqp.management;

import org.jspecify.annotations.NullMarked;
