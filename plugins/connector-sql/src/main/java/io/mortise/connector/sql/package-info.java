// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * SQL queries from topic to topic.
 *
 * <p>{@code QueryParser} and {@code TermReader} are the only users of JSqlParser, and reduce its
 * tree to {@code Term}s. {@code QueryPlanner} compiles those into {@code Evaluator}s, which {@code
 * QueryTask} runs with one of three {@code Operator}s (docs/internals/sql.md). {@code
 * DuckDbComparisonTest} checks the results.
 */
@NullMarked
package io.mortise.connector.sql;

import org.jspecify.annotations.NullMarked;
