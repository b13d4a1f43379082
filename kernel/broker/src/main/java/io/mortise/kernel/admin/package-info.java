// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The resources below {@code /api/v1}, one set for the control socket, the command line and HTTP.
 * Bodies are JSON; a refusal is {@code {"reason": ..., "message": ...}}.
 *
 * <pre>
 * GET    /topics                      all topics of ?tenant=
 * POST   /topics                      {"name", "partitions", "configs": {}}
 * GET    /topics/NAME                 with partitions and every config in force
 * PATCH  /topics/NAME                 {"partitions", "configs": {"key": "value" or null}}
 * DELETE /topics/NAME
 * GET    /configs                     every config a topic may have
 * GET    /users, PUT /users/NAME      {"password"} or {"credential"};  DELETE /users/NAME
 * GET    /rules, POST /rules          {"effect", "principal", "host", "resource", "patternType", "pattern", "operation"}
 * DELETE /rules/ID
 * GET    /connectors, POST            {"name", "plugin", "topics": [], "settings": {}}
 * GET    /connectors/NAME, DELETE;    POST /connectors/NAME/pause, resume, restart
 * PATCH  /connectors/NAME             {"topics", "settings": {"key": "value" or null}}
 * POST   /connectors/validate, test   as to create one, which it does not;  /connectors/NAME/test
 * POST   /connectors/NAME/tasks/N/restart
 * GET    /connectors/NAME/positions, DELETE;  PATCH {"positions": {"partition": "position" or null}}
 * GET    /connector-plugins, /connector-plugins/PLUGIN?type=   with settings as JSON Schema
 * GET    /messages, POST /messages    read from a topic, publish to it
 * GET    /clients, /queues            in pages: ?limit=, ?after=
 * GET    /sessions, /sessions/CLIENT, /groups, /groups/NAME
 * GET    /cluster, /health
 * </pre>
 *
 * <p>Imports {@code audit}, {@code backup}, {@code config}, {@code connector}, {@code delivery},
 * {@code directory}, {@code listener}, {@code metadata}, {@code metrics}, {@code partition}, {@code
 * routing}, {@code runtime}, {@code security}, {@code session}, {@code topic}.
 *
 * <ul>
 *   <li>A user may do what the rules allow, and nothing else ({@code AdminAccessTest}).
 *   <li>A malformed request is refused, and a failure inside is answered, not passed on ({@code
 *       AdminRouterTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.admin;

import org.jspecify.annotations.NullMarked;
