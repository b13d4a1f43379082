/**
 * Example connectors: a sink that writes records to a file, and a source that reads the lines of a
 * file into a topic.
 */
@NullMarked
package ${package};

import org.jspecify.annotations.NullMarked;
