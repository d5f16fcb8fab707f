/**
 * A replacement for the Ratis class {@code AtomicFileOutputStream}, whose writes can be lost in a power cut or arrive
 * out of order (docs/adr/0005-raft-meta-durability.md). Nothing else belongs here.
 */
@NullMarked
package org.apache.ratis.util;

import org.jspecify.annotations.NullMarked;
