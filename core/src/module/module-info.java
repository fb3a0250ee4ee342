/** The engine. All of its packages are open to other modules; docs/embedding.md names those that keep their names. */
module org.scoutfs.core {
    requires jdk.net;

    exports org.scoutfs.alloc;
    exports org.scoutfs.block;
    exports org.scoutfs.btree;
    exports org.scoutfs.bulk;
    exports org.scoutfs.catalog;
    exports org.scoutfs.check;
    exports org.scoutfs.client;
    exports org.scoutfs.counter;
    exports org.scoutfs.device;
    exports org.scoutfs.error;
    exports org.scoutfs.filelock;
    exports org.scoutfs.format;
    exports org.scoutfs.format.wire;
    exports org.scoutfs.fs;
    exports org.scoutfs.fs.data;
    exports org.scoutfs.fs.quota;
    exports org.scoutfs.fs.xattr;
    exports org.scoutfs.host;
    exports org.scoutfs.host.secure;
    exports org.scoutfs.image;
    exports org.scoutfs.ioctl;
    exports org.scoutfs.item;
    exports org.scoutfs.ledger;
    exports org.scoutfs.libc;
    exports org.scoutfs.lock;
    exports org.scoutfs.mount;
    exports org.scoutfs.net;
    exports org.scoutfs.quorum;
    exports org.scoutfs.repair;
    exports org.scoutfs.server;
    exports org.scoutfs.srch;
    exports org.scoutfs.trans;
    exports org.scoutfs.trans.work;
    exports org.scoutfs.vfs;
}
