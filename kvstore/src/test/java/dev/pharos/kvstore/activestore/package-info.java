/** Tests of snapshots that one member creates and another one installs, on real directories and without a network. */
package dev.pharos.kvstore.activestore;
