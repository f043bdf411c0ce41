import os
import socket
import threading
import time

import counter


def serve(connection):
    connection.recv(4096)
    number = counter.last + 1
    time.sleep(0.005)
    counter.last = number
    head = f'HTTP/1.1 200 OK\r\nConnection: close\r\nAbout: {__file__}\r\nContent-Length: 9\r\n\r\n'
    connection.sendall(f'{head}{number:9}'.encode())
    connection.close()


counter.last = int(os.stat(__file__).st_mtime) % 1000 + len(os.listdir('.'))
listener = socket.create_server(('', 8080))
while True:
    threading.Thread(target=serve, args=[listener.accept()[0]]).start()
