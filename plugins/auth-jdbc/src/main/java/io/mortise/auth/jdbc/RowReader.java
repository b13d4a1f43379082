// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.GroupNames;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a user's name, tenant, groups and stored password from the result of a query. */
final class RowReader {
    static final String USERNAME = "username";
    static final String HASH = "password_hash";
    static final String SALT = "salt";

    /** The column that holds the hash if there is no {@link #HASH}. */
    private static final String HASH_ALIAS = "password";

    private static final String SUPERUSER = "is_superuser";
    private static final Pattern TRUE = Pattern.compile("true|0*[1-9]\\d*");

    /**
     * The settings that give columns a meaning.
     *
     * @param tenant the tenant of all users, unless {@code tenantColumn} is set
     */
    record Columns(
            TenantId tenant,
            @Nullable String tenantColumn,
            @Nullable String groupsColumn,
            @Nullable String superuserGroup) {}

    private final Columns columns;
    private final Warnings warnings;

    RowReader(Columns columns, Warnings warnings) {
        this.columns = columns;
        this.warnings = warnings;
    }

    /**
     * Copies all rows. A missing column fails even without rows, so that a wrong query refuses
     * every login instead of making names unknown.
     */
    List<Row> read(ResultSet result, boolean withPassword) throws SQLException {
        Map<String, Integer> indexes = indexes(result.getMetaData(), withPassword);
        List<Row> rows = new ArrayList<>();
        while (result.next()) {
            rows.add(new Row(result, indexes));
        }
        return rows;
    }

    private Map<String, Integer> indexes(ResultSetMetaData result, boolean withPassword)
            throws SQLException {
        Map<String, Integer> indexes = new HashMap<>();
        for (String name :
                Stream.of(USERNAME, columns.tenantColumn(), columns.groupsColumn())
                        .filter(Objects::nonNull)
                        .toList()) {
            indexes.put(name, require(result, name));
        }
        if (columns.superuserGroup() != null || find(result, SUPERUSER) > 0) {
            indexes.put(SUPERUSER, require(result, SUPERUSER));
        }
        if (withPassword) {
            boolean alias = find(result, HASH) == 0 && find(result, HASH_ALIAS) > 0;
            indexes.put(HASH, require(result, alias ? HASH_ALIAS : HASH));
            if (find(result, SALT) > 0) {
                indexes.put(SALT, require(result, SALT));
            }
        }
        return indexes;
    }

    private static int require(ResultSetMetaData result, String name) throws SQLException {
        int index = find(result, name);
        if (index == 0) {
            throw wrongColumns("the query does not return the column '" + name + "'");
        }
        return index;
    }

    /** Returns the index of a column, or 0 if it is missing. */
    private static int find(ResultSetMetaData result, String name) throws SQLException {
        int found = 0;
        for (int i = 1; i <= result.getColumnCount(); i++) {
            if (result.getColumnLabel(i).equalsIgnoreCase(name)) {
                if (found > 0) {
                    throw wrongColumns("the query returns several columns '" + name + "'");
                }
                found = i;
            }
        }
        return found;
    }

    private static SQLException wrongColumns(String message) {
        return new SQLSyntaxErrorException(message, "42000");
    }

    /**
     * Returns the user under the name in its row. The name that the client sent is never used: a
     * collation may match several spellings, and each would escape the rules for the others.
     */
    Principal principal(Row row) throws InvalidRowException {
        String name = row.text(USERNAME);
        // Binary names that are not UTF-8 would all decode to the replacement character.
        if (name.isEmpty()
                || name.chars().anyMatch(c -> Character.isISOControl(c) || c == 0xFFFD)) {
            throw new InvalidRowException("its 'username' is empty or not printable");
        }
        return new Principal(tenant(row), name, false);
    }

    /** A missing value has no fallback, because the default tenant is the most privileged one. */
    private TenantId tenant(Row row) throws InvalidRowException {
        String column = columns.tenantColumn();
        try {
            return column == null ? columns.tenant() : new TenantId(row.text(column));
        } catch (IllegalArgumentException _) {
            throw new InvalidRowException("its '" + column + "' is not a valid tenant name");
        }
    }

    /**
     * Returns the user's groups. Invalid names are omitted, because no rule can name them. Too many
     * are refused, because a rule may deny something to any of them.
     */
    Set<String> groups(Row row) throws InvalidRowException {
        Set<String> groups = new HashSet<>();
        if (columns.groupsColumn() != null) {
            String list = row.text(columns.groupsColumn()).strip();
            if (list.startsWith("[") || list.startsWith("{")) {
                // Split at its commas, it would give other names than those in the rules.
                throw new InvalidRowException(
                        "its '"
                                + columns.groupsColumn()
                                + "' is JSON or the text of an array; select names that are"
                                + " separated by commas");
            }
            Stream.of(list.split(",", -1))
                    .map(String::strip)
                    .filter(GroupNames::isValid)
                    .forEach(groups::add);
        }
        if (TRUE.matcher(row.text(SUPERUSER)).matches()) {
            if (columns.superuserGroup() == null) {
                warnings.unmappedSuperuser(row.text(USERNAME));
            } else {
                groups.add(columns.superuserGroup());
            }
        }
        if (groups.size() > GroupNames.MAX_GROUPS) {
            throw new InvalidRowException(
                    "it is in more than " + GroupNames.MAX_GROUPS + " groups");
        }
        return groups;
    }
}
