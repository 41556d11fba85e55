/** Queues and topics that carry objects, and the methods that listen to them. */
@NullMarked
package dev.pharos.spring.messaging;

import org.jspecify.annotations.NullMarked;
