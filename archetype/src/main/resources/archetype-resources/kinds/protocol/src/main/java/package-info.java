/** An example protocol that publishes and delivers lines of text. */
@NullMarked
package ${package};

import org.jspecify.annotations.NullMarked;
